using Sprache;
using Tsdb.InfluxQL.Syntax.Lexing;
using Tsdb.InfluxQL.Syntax.Tree;
using static Tsdb.InfluxQL.Syntax.Grammar.Terminals;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>The grammar of a request: statements separated by semicolons.</summary>
internal static class Requests
{
    private static readonly Parser<Statement> Users = Unsupported("users and grants are not supported: manage access tokens with 'tsdb token'");

    private static readonly Parser<Statement> Subscriptions =
        Unsupported("subscriptions are not supported: forward samples with remote write, or watch a query at /api/v1/stream");

    private static readonly Parser<Statement> Shards =
        Unsupported("shard statements are not supported: 'tsdb cluster status' and /metrics describe the storage, and DELETE removes a time range");

    private static readonly Parser<Statement> Statistics = Unsupported("SHOW STATS and SHOW DIAGNOSTICS are not supported: read /metrics");

    private static readonly Parser<Statement> Show = Choice(
        ("CONTINUOUS", Expect("QUERIES").Return<Token, Statement>(new ShowStatement(ShowSubject.ContinuousQueries))),
        ("DATABASES", Parse.Return<Statement>(new ShowStatement(ShowSubject.Databases))),
        ("DIAGNOSTICS", Statistics),
        ("FIELD", Choice(("KEYS", Shows.Listing(ShowSubject.FieldKeys)), ("KEY", Shows.CountOf(ShowSubject.FieldKeys)))),
        ("GRANTS", Users),
        ("MEASUREMENT", Shows.CountOf(ShowSubject.Measurements)),
        ("MEASUREMENTS", Shows.Listing(ShowSubject.Measurements)),
        ("QUERIES", Parse.Return<Statement>(new ShowStatement(ShowSubject.Queries))),
        ("RETENTION", Choice(("POLICIES", Shows.Policies), ("POLICY", Shows.Policies))),
        ("SERIES", Shows.ListingOrCount(ShowSubject.Series)),
        ("SHARD", Shards),
        ("SHARDS", Shards),
        ("STATS", Statistics),
        ("SUBSCRIPTIONS", Subscriptions),
        ("TAG", Choice(
            ("KEYS", Shows.Listing(ShowSubject.TagKeys)), ("KEY", Shows.CountOf(ShowSubject.TagKeys)),
            ("VALUES", Shows.ListingOrCount(ShowSubject.TagValues)))),
        ("USERS", Users));

    private static readonly Parser<Statement> Create = Choice(
        ("CONTINUOUS", Definitions.ContinuousQuery),
        ("DATABASE", Definitions.Database),
        ("RETENTION", Definitions.Policy(isAlter: false)),
        ("SUBSCRIPTION", Subscriptions),
        ("USER", Users));

    private static readonly Parser<Statement> Drop = Choice(
        ("CONTINUOUS",
            from name in After("QUERY", Identifier) from database in After("ON", DatabaseName) select new DropContinuousQueryStatement(name, database)),
        ("DATABASE", DatabaseName.Select(name => new DropDatabaseStatement(name))),
        ("FIELD", from name in Identifier from measurement in After("FROM", Identifier) select new DropMeasurementStatement(measurement, name)),
        ("MEASUREMENT", Identifier.Select(name => new DropMeasurementStatement(name, null))),
        ("RETENTION", from name in After("POLICY", DatabaseName) from database in After("ON", DatabaseName) select new DropPolicyStatement(name, database)),
        ("SERIES", Deletion(allowsTime: false)),
        ("SHARD", Shards),
        ("SUBSCRIPTION", Subscriptions),
        ("USER", Users));

    private static readonly Parser<Statement> Any = Choice(
        ("SELECT", Selects.Body),
        ("SHOW", Show),
        ("CREATE", Create),
        ("ALTER", After("RETENTION", Definitions.Policy(isAlter: true))),
        ("DELETE", Deletion(allowsTime: true)),
        ("DROP", Drop),
        ("KILL", After("QUERY", Natural).Select(id => new KillStatement(id))),
        ("EXPLAIN", Unsupported("EXPLAIN is not supported: /api/v1/explain shows the plan of a PromQL query on the same data")),
        ("GRANT", Users),
        ("REVOKE", Users),
        ("SET", Users));

    public static List<Statement> ParseAll(TokenInput input)
    {
        var statements = new List<Statement>();
        for (; !input.AtEnd; input = input.Next)
        {
            if (!input.Token.Is(";"))
            {
                input.StartStatement();
                IResult<Statement> result = Any(input);
                statements.Add(result.Value);
                input = (TokenInput)result.Remainder;
            }

            if (!input.AtEnd && !input.Token.Is(";"))
            {
                throw input.Token.Unexpected("; or the end of the query");
            }
        }

        return statements;
    }

    private static Parser<Statement> Deletion(bool allowsTime) =>
        from next in Peek
        from isOfOnePolicy in allowsTime && next.IsWord("ONLY") ? AnyToken.Return(true) : Parse.Return(false)
        from first in Peek
        from sources in Clause("FROM", Selects.Measurement(Identifier, isTarget: false).SeparatedBy(","), [])
        from condition in Selects.Where
        select sources.Count == 0 && condition is null ? throw first.Unexpected("FROM or WHERE")
            : sources.Any(source => (source.Database ?? source.Policy) is not null)
                ? throw first.Error(isOfOnePolicy
                    ? "DELETE ONLY applies to the request's database and retention policy, so FROM cannot name either"
                    : "a deletion applies to all retention policies of the request's database, so FROM cannot name either")
            : new DeleteStatement(sources, condition, allowsTime) { IsOfOnePolicy = isOfOnePolicy };

    // Skips the rest of the statement.
    private static Parser<Statement> Unsupported(string message) => input =>
    {
        var at = (TokenInput)input;
        while (!at.AtEnd && !at.Token.Is(";"))
        {
            at = at.Next;
        }

        return Result.Success<Statement>(new UnsupportedStatement(message), at);
    };
}
