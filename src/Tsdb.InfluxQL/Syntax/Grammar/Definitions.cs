using Sprache;
using Tsdb.InfluxQL.Syntax.Tree;
using static Tsdb.InfluxQL.Syntax.Grammar.Terminals;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>The grammar of the statements that define databases, retention policies and continuous queries.</summary>
internal static class Definitions
{
    private static readonly Parser<long> DurationOrInfinite = Peek.Then(next => next.Is("INF") ? AnyToken.Return(0L) : Duration);

    /// <summary>What follows <c>CREATE DATABASE</c>.</summary>
    public static Parser<Statement> Database { get; } =
        from name in DatabaseName
        from policy in Clause("WITH", Options(new PolicyOptions(IsDefault: true), isRequired: true))
        select new CreateDatabaseStatement(name, policy);

    /// <summary>What follows <c>CREATE CONTINUOUS</c>.</summary>
    public static Parser<Statement> ContinuousQuery { get; } =
        from first in Expect("QUERY")
        from name in Identifier
        from database in After("ON", DatabaseName)
        from resample in Clause("RESAMPLE", OptionalDuration("EVERY").Then(every => OptionalDuration("FOR").Select(period => (every, period))), default)
        from query in After("BEGIN", After("SELECT", Selects.Body))
        from end in Expect("END")
        select query.Target is null
            ? throw end.Error("a continuous query needs an INTO clause")
            : new CreateContinuousQueryStatement(
                name, database, resample.every, resample.period, query, $"CREATE CONTINUOUS {end.Source[first.Start..end.End]}");

    /// <summary>What follows <c>CREATE RETENTION</c> or <c>ALTER RETENTION</c>.</summary>
    public static Parser<Statement> Policy(bool isAlter) =>
        from name in After("POLICY", DatabaseName)
        from database in After("ON", DatabaseName)
        from first in Peek
        from policy in Options(new PolicyOptions(name), isRequired: true, isAlter)
        select isAlter || policy.DurationNs is not null ? new DefinePolicyStatement(database, policy, isAlter) : throw first.Unexpected("DURATION");

    private static Parser<long?> OptionalDuration(string keyword) => Clause(keyword, Duration.Select(duration => (long?)duration), null);

    // Each option may occur once, which also bounds the recursion.
    private static Parser<PolicyOptions> Options(PolicyOptions policy, bool isRequired, bool isAlter = false) => Peek.Then(next =>
    {
        Parser<PolicyOptions>? option =
            next.Is("DURATION") && policy.DurationNs is null ? DurationOrInfinite.Select(duration => policy with { DurationNs = duration })
            : next.Is("SHARD") && policy.ShardDurationNs is null ? After("DURATION", Duration).Select(duration => policy with { ShardDurationNs = duration })
            : next.Is("REPLICATION") && policy.Replication is null ? Count.Select(count => policy with { Replication = count })
            : next.Is("NAME") && policy.Name is null ? DatabaseName.Select(name => policy with { Name = name })
            : next.Is("DEFAULT") && !policy.IsDefault ? Parse.Return(policy with { IsDefault = true })
            : next.IsWord("ADOPT") && isAlter && !policy.Adopts ? Parse.Return(policy with { Adopts = true })
            : null;
        return option is not null ? AnyToken.Then(_ => option).Then(changed => Options(changed, isRequired: false, isAlter))
            : isRequired ? throw next.Unexpected("DURATION, REPLICATION or SHARD DURATION")
            : Parse.Return(policy);
    });
}
