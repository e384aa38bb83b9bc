using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>The series that the parameters <c>db</c> and <c>rp</c> of a read select. Immutable.</summary>
/// <param name="Database">The database; null for all.</param>
/// <param name="Open">The tenant's data.</param>
internal sealed record DatabaseScope(string? Database, OpenDatabase Open) : ISeriesScope
{
    private const string Name = SchemaNames.DatabaseLabel;

    /// <summary>The spellings that <see cref="ReadAsync"/> accepts, which are those of a write.</summary>
    public static AcceptedParameters Accepted { get; } = new("db", "database", "bucket", "rp");

    public static DocumentedParameter Documented { get; } =
        new("db", "The only database to read. Default: all. As for a write, rp adds a retention policy, and database and bucket are other spellings.");

    /// <summary>The value of the policy label; null for all policies.</summary>
    public string? Policy { get; private init; }

    /// <summary>True if the database has no series of its own, but reads those that it shares with others.</summary>
    public bool IsShared => Database is not null && Open.Databases.Resolve(Database).IsShared;

    /// <summary>Selects the database.</summary>
    public LabelMatcher Matcher => Database is null ? new(MatchType.Matches, Name, ".*") : Open.Databases.MatcherOf(Open.Databases.Resolve(Database));

    private bool IsLabel => Database is not (null or SchemaNames.DefaultDatabase) && !IsShared;

    private LabelMatcher[] PolicyMatchers => Policy is null ? [] : [new(MatchType.Equal, SchemaNames.PolicyLabel, Policy)];

    /// <summary>Returns the scope of a request whose parameters were read; null if it names none.</summary>
    /// <exception cref="RequestException">The parameters contradict each other, or a policy lacks its database.</exception>
    public static async ValueTask<DatabaseScope?> ReadAsync(HttpContext context, IDatabaseHost host)
    {
        var parameters = RequestParameters.Of(context);
        if (Accepted.Names.All(name => parameters.Find(name) is null))
        {
            return null;
        }

        OpenDatabase open = host.For(context).Open;
        (string database, string? policy) = await InfluxBucket.ReadAsync(context, open);
        if (database.Length == 0 && policy is not null)
        {
            throw RequestException.InvalidParameter("rp", "a retention policy belongs to a database, so it needs db");
        }

        var resolved = policy is null ? null : await open.Databases.ResolveSamplesAsync(database, policy, registers: false, context.RequestAborted);
        return new DatabaseScope(database.Length > 0 ? database : null, open) { Policy = resolved?.PolicyLabel };
    }

    /// <summary>Undoes what the parameter does to a write. Prometheus would otherwise count a remote series in addition to its local one.</summary>
    public LabelSet ToSent(LabelSet series) => !IsLabel ? series : LabelSet.Of(
        [.. series.Where(label => label.Name != Name).Select(label => (label.Name == SchemaNames.RenamedDatabaseLabel ? Name : label.Name, label.Value))]);

    /// <summary>Translates matchers for the results of <see cref="ToSent"/>.</summary>
    public IEnumerable<LabelMatcher> ToStored(IEnumerable<LabelMatcher> matchers) => [.. matchers.Select(Rename), Matcher, .. PolicyMatchers];

    /// <inheritdoc/>
    /// <remarks>The results keep their labels. So only <c>db="other"</c>, which no series of this database matches, means the renamed label.</remarks>
    public IEnumerable<LabelMatcher> Restrict(IReadOnlyList<LabelMatcher> matchers)
    {
        IEnumerable<LabelMatcher> renamed = matchers.Select(matcher => matcher is { Type: MatchType.Equal, Value: not "" } ? Rename(matcher) : matcher);
        bool namesDatabase = matchers.Any(matcher => matcher is { Type: MatchType.Equal, Name: Name } && matcher.Value == Database);
        bool isImplied = Database is null || (namesDatabase && !IsShared);
        return isImplied ? [.. renamed, .. PolicyMatchers] : [.. renamed, Matcher, .. PolicyMatchers];
    }

    private LabelMatcher Rename(LabelMatcher matcher) =>
        matcher.Name == Name && matcher.Value != Database && IsLabel ? matcher.WithName(SchemaNames.RenamedDatabaseLabel) : matcher;
}
