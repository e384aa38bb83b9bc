using System.Globalization;
using Sprache;
using Tsdb.Model.Schema;
using Tsdb.Sql.Types;
using static Tsdb.Sql.Syntax.OperatorGrammar;
using static Tsdb.Sql.Syntax.Terminals;

namespace Tsdb.Sql.Syntax;

/// <summary>Parses literals, names, casts and <c>CASE</c>.</summary>
internal static class OperandGrammar
{
    public static readonly Parser<TypeName> DataType =
        from name in AnyName
        from precision in Take(token => name.Text == "double" && token.Keyword == "precision", "").OrNull()
        from sizes in Number("").Commas().InParentheses().OrNull()
        from suffix in OneOf("", Key("unsigned"), Key("with", "without").Before("time").Before("zone")).OrNull()
        select Resolve(name, sizes, suffix?.Text) with { IsDecimal = name.Text is "numeric" or "decimal" };

    private static readonly Parser<Node> CaseExpression =
        from at in Key("case")
        from operand in Expression.OrNull()
        from branches in After("when", Expression.Then(when => After("then", Expression).Select(then => new WhenClause(when, then))).SeparatedBy("when"))
        from otherwise in After("else", Expression).OrNull().Before("end")
        select new CaseNode(at, operand, branches, otherwise);

    private static readonly Parser<Node> CastExpression =
        from at in AnyName
        from operand in After("(", Expression)
        from type in After("as", DataType).Before(")")
        select new CastNode(at, operand, type, IsTry: at.Text == "try_cast");

    private static readonly Parser<Node> IntervalLiteral =
        from at in Key("interval")
        from amount in Choose(token => token.Keyword == "-" ? After("-", Number("-")) : At(token))
        from unit in Take(IsUnit, "").OrNull()
        let text = new OperatorNode(at, "||", amount, new LiteralNode(at, FieldValue.From($" {unit?.Text}")))
        select new CastNode(at, unit is null && at.Next.Kind is TokenKind.String or TokenKind.Parameter ? amount : text, new TypeName(SqlType.Duration));

    private static readonly Parser<Node> Reference =
        from first in OneOf("an expression", Identifier, Key("*"))
        from rest in After(".", OneOf("a name", AnyName, Key("*"))).XMany()
        from reference in ReferenceTo([first, .. rest])
        select reference;

    /// <summary>Returns the rule for the operand that starts with a token.</summary>
    public static Parser<Node> At(Token at) => (at.Kind, at.Keyword, at.Next.Keyword) switch
    {
        (TokenKind.Number, _, _) => Number(""),
        (TokenKind.String, _, _) => Quoted.Select(TextOf),
        (TokenKind.Parameter, _, _) => Take(_ => true, "").Return(new ParameterNode(at)),
        (_, "null", _) => AnyName.Return(new LiteralNode(at, default)),
        (_, "true" or "false", _) => AnyName.Return(new LiteralNode(at, FieldValue.From(at.Text == "true"))),
        (_, "(", _) when at.OpensQuery => QueryGrammar.Subquery.Select(query => new SubqueryNode(at, query)),
        (_, "(", _) => Expression.Commas().InParentheses().Select(items => items is [var only] ? only : throw at.Unsupported("a row value")),
        (_, "[", _) or (_, "array", "[") => throw at.Unsupported("an array"),
        (_, "grouping", "sets") => throw at.Unsupported("GROUPING SETS"),
        (_, "rollup" or "cube" or "any" or "all" or "some" or "unnest", "(") => throw at.Unsupported(at.Text.ToUpperInvariant()),
        (_, "case", _) => CaseExpression,
        (_, "cast" or "try_cast", "(") => CastExpression,
        (_, "exists", "(") => After("exists", QueryGrammar.Subquery).Select(query => new OperatorNode(at, "exists", new SubqueryNode(at, query))),
        (_, "interval", _) when at.Next.Kind is TokenKind.String or TokenKind.Number or TokenKind.Parameter => IntervalLiteral,
        (_, "interval", "-") when IsUnit(at.Next.Next.Next) => IntervalLiteral,
        (_, "current_date" or "current_timestamp", not "(") => AnyName.Return(new FunctionNode(at)),
        (TokenKind.Word, not "when", "(") => CallGrammar.At(at),
        (TokenKind.Word, _, _) when TypeOf(at.Text) is not null
            && (at.Next.Kind is TokenKind.String or TokenKind.Parameter || at.Next.Keyword is "with" or "without") =>
            from type in DataType from text in Choose(At) select new CastNode(at, text, type),
        _ => Reference,
    };

    public static Node TextOf(Token token) => new LiteralNode(token, FieldValue.From(token.Text));

    public static Parser<Node> Number(string sign) =>
        Take(token => token.Kind == TokenKind.Number, "a number").Select(at => new LiteralNode(at, (sign + at.Text) switch
        {
            var text when long.TryParse(text, CultureInfo.InvariantCulture, out long signed) => FieldValue.From(signed),
            var text when ulong.TryParse(text, CultureInfo.InvariantCulture, out ulong unsigned) => FieldValue.From(unsigned),
            var text when double.TryParse(text, CultureInfo.InvariantCulture, out double number) => FieldValue.From(number),
            _ => throw at.Error($"{at} is not a number"),
        }));

    // An abbreviation after an interval is an alias.
    private static bool IsUnit(Token token) => token.Keyword.TrimEnd('s')
        is "year" or "quarter" or "month" or "week" or "day" or "hour" or "minute" or "second" or "millisecond" or "microsecond" or "nanosecond";

    private static Parser<Node> ReferenceTo(Token[] path)
    {
        string? table = Array.ConvertAll(path, part => part.Text) switch
        {
            [_] => null,
            [_, _] or ["iox" or "information_schema", _, _] or ["public", "iox" or "information_schema", _, _] => path[^2].Text,
            _ => throw path[0].Error($"unknown schema {path[0]}: write the column as {path[^2]}.{path[^1]}"),
        };
        return path[^1].Keyword == "*"
            ? Key("exclude", "except").Then(_ => OneOf("a name", NameList, Identifier.Select(name => new[] { name }))).OrNull()
                .Select(excluded => new StarNode(path[0], table, excluded))
            : Parse.Return(new NameNode(path[0], table, path[^1].Text));
    }

    private static TypeName Resolve(Token name, Node[]? sizes, string? suffix) => (TypeOf(name.Text), sizes, suffix) switch
    {
        (_, [_, var scale], null) when name.Text is "numeric" or "decimal" => new(SqlType.Float64, scale),
        (_, [_], null) when name.Text is "numeric" or "decimal" => new(SqlType.Float64, new LiteralNode(name, FieldValue.From(0L))),
        ({ Kind: SqlKind.Int64 }, null, "unsigned") => new(SqlType.UInt64),
        ({ Kind: SqlKind.Timestamp }, null, "with") => new(SqlType.Utc),
        ({ Kind: SqlKind.Timestamp }, null, "without") => new(SqlType.Timestamp),
        ({ Kind: SqlKind.Timestamp } type, [LiteralNode { At.Text: "0" or "3" or "6" or "9" } digits], null) => new(type, digits),
        ({ Kind: SqlKind.Text }, [_], null) => new(SqlType.Text),
        ({ } type, null, null) => new(type),
        _ when name.Text == "time" => throw name.Unsupported("the type time", "use to_char(time, '%H:%M:%S') or date_part('hour', time)"),
        _ => throw name.Unsupported($"the type {name}{(sizes is null ? "" : " with a size")} {suffix}".TrimEnd()),
    };

    private static SqlType? TypeOf(string name) => name switch
    {
        "bigint" or "int" or "integer" or "smallint" or "tinyint" or "int2" or "int4" or "int8" => SqlType.Int64,
        "double" or "float" or "real" or "float4" or "float8" or "numeric" or "decimal" => SqlType.Float64,
        "varchar" or "text" or "string" or "char" => SqlType.Text,
        "boolean" or "bool" => SqlType.Boolean,
        "timestamp" => SqlType.Timestamp,
        "timestamptz" => SqlType.Utc,
        "date" => SqlType.Date,
        "interval" => SqlType.Duration,
        _ => null,
    };
}
