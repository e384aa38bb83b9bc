using NodaTime;
using Sprache;
using Tsdb.InfluxQL.Syntax.Lexing;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using static Tsdb.InfluxQL.Syntax.Grammar.Terminals;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>The grammar of <c>SELECT</c>, and of the clauses that other statements share with it.</summary>
internal static class Selects
{
    public static readonly Parser<Expression?> Where = Clause("WHERE", Expressions.Any);

    public static readonly Parser<Page> Rows = PageOf("LIMIT", "OFFSET");

    public static readonly Parser<Page> Series = PageOf("SLIMIT", "SOFFSET");

    private static readonly Parser<SelectField> Field =
        from first in Peek
        from value in Expressions.Any
        from alias in Clause("AS", Identifier)
        select value.Walk().Any(part => part is Binary { Operator.IsArithmetic: false })
            ? throw first.Error("comparisons and logical operators are allowed only in the WHERE clause")
            : new SelectField(value, alias);

    private static readonly Parser<Source> Subquery =
        from statement in After<SelectStatement>("(", After<SelectStatement>("SELECT", input => Body!(input)))
        from close in Expect(")")
        select statement.Target is null ? new SubquerySource(statement) : throw close.Error("a subquery cannot have an INTO clause");

    private static readonly Parser<Source> Stored = Measurement(Identifier, isTarget: false);

    private static readonly Parser<IReadOnlyList<Source>> From = After("FROM", Peek.Then(next => next.Is("(") ? Subquery : Stored).SeparatedBy(","));

    private static readonly Parser<MeasurementSource?> Into = Clause("INTO", Measurement(Identifier, isTarget: true));

    private static readonly Parser<IReadOnlyList<Expression>> GroupBy = Clause("GROUP", After("BY", Expressions.Arithmetic.SeparatedBy(",")), []);

    private static readonly Parser<Fill> FillClause = CallClause("fill", default(Fill), (argument, at) => argument switch
    {
        Variable { Name: var name } when name.ToLowerInvariant() is "null" or "none" or "previous" or "linear" => new Fill(Enum.Parse<FillKind>(name, true)),
        Literal { Value: { IsNumber: true } number } => new Fill(FillKind.Number, number),
        _ => throw at.Error("fill() takes a number, null, none, previous or linear"),
    });

    private static readonly Parser<DateTimeZone?> ZoneClause = CallClause<DateTimeZone?>("tz", null, (argument, at) =>
        argument is not Literal { Value: { Type: FieldType.Text } name } ? throw at.Error("tz() takes a string, such as 'Europe/Berlin'")
        : name.AsString() is "UTC" or "" ? null
        : DateTimeZoneProviders.Tzdb.GetZoneOrNull(name.AsString()) ?? throw at.Error($"unknown time zone {name.AsString()}"));

    private static readonly Parser<Ordering?> OrderBy = Clause("ORDER", After("BY",
        from column in Peek.Then<Token, string?>(next => next.Is("ASC") || next.Is("DESC") ? Parse.Return<string?>(null) : Identifier)
        from isAscending in Accept("ASC")
        from isDescending in isAscending ? Parse.Return(false) : Accept("DESC")
        select new Ordering(column is null || new Variable(column).IsTime ? null : column, isDescending)));

    /// <summary>What follows the keyword <c>SELECT</c>.</summary>
    public static Parser<SelectStatement> Body { get; } =
        from fields in Field.SeparatedBy(",")
        from target in Into
        from sources in From
        from condition in Where
        from dimensions in GroupBy
        from fill in FillClause
        from order in OrderBy
        from rows in Rows
        from series in Series
        from zone in ZoneClause
        select new SelectStatement(fields, target, sources, condition, dimensions, fill, order, rows, series, zone);

    /// <summary>A measurement with optional database and policy: <c>m</c>, <c>rp.m</c>, <c>db.rp.m</c> or <c>db..m</c>.</summary>
    public static Parser<MeasurementSource> Measurement(Parser<string> name, bool isTarget)
    {
        Parser<MeasurementSource> segment = Peek.Then(next =>
            next.Is(".") ? Parse.Return(new MeasurementSource(null, null, ""))
            : isTarget && next.Is(":") ? After(":", Expect("MEASUREMENT")).Return(new MeasurementSource(null, null, null))
            : !isTarget && next.Value is RegexLiteral ? Regex.Select(pattern => new MeasurementSource(null, null, null, pattern))
            : name.Select(text => new MeasurementSource(null, null, text)));
        return
            from first in Peek
            from segments in segment.SeparatedBy(".")
            select segments.Count > 3 || first.Is(".") || segments.SkipLast(1).Any(qualifier => qualifier.Name is null)
                ? throw first.Error("expected a measurement, policy.measurement or database.policy.measurement")
                : segments[^1] with { Database = Qualifier(segments, 3), Policy = Qualifier(segments, 2) };

        static string? Qualifier(IReadOnlyList<MeasurementSource> segments, int fromEnd) =>
            segments.Count >= fromEnd && segments[^fromEnd].Name is { Length: > 0 } text ? text : null;
    }

    private static Parser<Page> PageOf(string limitKeyword, string offsetKeyword)
    {
        Parser<int> offsets = Clause(offsetKeyword, Count, 0);
        return from limit in Clause(limitKeyword, Count, 0) from offset in offsets select new Page(limit, offset);
    }

    // An optional clause in the form of a call with one argument.
    private static Parser<T> CallClause<T>(string name, T absent, Func<Expression, Token, T> read)
    {
        Parser<T> none = Parse.Return(absent);
        Parser<T> call =
            from word in AnyToken
            from argument in After("(", Expressions.Any)
            from close in Expect(")")
            select read(argument, word);
        return Peek.Then(next => next.IsWord(name) ? call : none);
    }
}
