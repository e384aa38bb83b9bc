using Sprache;
using Tsdb.InfluxQL.Syntax.Tree;
using static Tsdb.InfluxQL.Syntax.Grammar.Terminals;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>The grammar of the <c>SHOW</c> statements that list the schema.</summary>
internal static class Shows
{
    private static readonly Parser<string> Name = UnquotedName(alsoDots: false);

    private static readonly Parser<MeasurementSource> Measurement = Selects.Measurement(Name, isTarget: false);

    private static readonly Parser<string?> On = Clause("ON", DatabaseName);

    private static readonly Parser<KeyChoice> KeyList =
        from keys in After("(", Name.SeparatedBy(","))
        from close in Expect(")")
        select KeyChoice.Of(keys);

    private static readonly Parser<KeyChoice> KeyFilter = Choice(
        ("=", Name.Select(name => KeyChoice.Of([name]))),
        ("!=", Name.Select(name => new KeyChoice(key => key != name))),
        ("<>", Name.Select(name => new KeyChoice(key => key != name))),
        ("=~", Regex.Select(pattern => new KeyChoice(pattern.IsMatch))),
        ("!~", Regex.Select(pattern => new KeyChoice(key => !pattern.IsMatch(key)))),
        ("IN", KeyList));

    private static readonly Parser<Counting> Cardinality = Peek.Then(next => next.Is("EXACT")
        ? After("EXACT", Expect("CARDINALITY")).Return(Counting.Exact)
        : Clause("CARDINALITY", Parse.Return(Counting.Estimated), Counting.None));

    public static Parser<Statement> Policies { get; } = On.Select(database => new ShowStatement(ShowSubject.Policies) { Database = database });

    /// <summary>The rest of a statement that lists its subject.</summary>
    public static Parser<Statement> Listing(ShowSubject subject) => Clauses(new ShowStatement(subject));

    /// <summary>The rest of a statement that lists its subject, or counts it if <c>CARDINALITY</c> follows.</summary>
    public static Parser<Statement> ListingOrCount(ShowSubject subject) => Cardinality.Then(counting => Clauses(new ShowStatement(subject, counting)));

    /// <summary>The rest of a statement that must count its subject.</summary>
    public static Parser<Statement> CountOf(ShowSubject subject) =>
        Peek.Then(next => next.Is("EXACT") || next.Is("CARDINALITY") ? ListingOrCount(subject) : throw next.Unexpected("EXACT or CARDINALITY"));

    private static Parser<Statement> Clauses(ShowStatement head) =>
        from database in On
        from sources in Clause("FROM", Measurement.SeparatedBy(","), [])
        from show in With(head with { Database = database, Sources = sources })
        from condition in Selects.Where
        from order in Clause("ORDER", After("BY", Expect("ASC")))
        from rows in Selects.Rows
        from series in Selects.Series
        select show with { Condition = condition, Rows = rows, Series = series };

    private static Parser<ShowStatement> With(ShowStatement show)
    {
        Parser<ShowStatement> measurement = Measurement.Select(source => show with { Sources = [source] });
        return show.Subject == ShowSubject.Measurements
            ? Clause("WITH", After("MEASUREMENT", Choice(("=", measurement), ("=~", measurement))), show)
            : Clause("WITH", After("KEY", KeyFilter).Select(keys => show with { Keys = keys }), show);
    }
}
