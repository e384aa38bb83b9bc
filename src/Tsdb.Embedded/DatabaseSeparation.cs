using Microsoft.Extensions.Logging;
using Tsdb.InfluxQL.Statements;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Databases;

namespace Tsdb.Embedded;

/// <summary>Gives one database series of its own, in a data directory whose database names otherwise share theirs.</summary>
/// <remarks>Only records do this. Releases up to 0.4.0 rejected them there, so no program of that time sees a name change its meaning.</remarks>
internal static partial class DatabaseSeparation
{
    /// <summary>Separates a shared database durably, unless another thread has.</summary>
    /// <exception cref="TsdbRecordException">It cannot be separated.</exception>
    public static void Ensure(OpenDatabase open, string database)
    {
        lock (open.Tenant.Definitions) // a running deletion from the shared series does not exclude this database yet
        {
            if (open.Databases.Resolve(database).IsShared)
            {
                Separate(open, database);
            }
        }
    }

    private static void Separate(OpenDatabase open, string database)
    {
        // A server's other clients may have used the name for years, and would lose sight of their history.
        if (open.Options.ListsWrittenDatabases || open.Options.AddDatabaseLabel is false)
        {
            throw Rejection(database, "this data directory does not separate databases (setting Write:AddDatabaseLabel)");
        }

        ITenantData data = open.Data;
        DatabaseSchema shared = data.Schema.Read("");
        DatabaseSchema own = data.Schema.Read(database);
        bool hasLostMarker = data.Schema.MayLackMarkers && data.Databases.Contains(database);
        if (own.Measurements.IsEmpty && !hasLostMarker && HasSeries(data, SchemaNames.DatabaseLabel, database))
        {
            throw Rejection(database, $"series of the default database have the label db=\"{database}\". Choose another name");
        }

        PolicyEntry[] policies = [.. shared.Policies.Where(policy => policy.Owner == database)];
        if (Array.Find(policies, policy => !policy.IsBase && HasSeries(data, SchemaNames.PolicyLabel, policy.Label)) is { } used)
        {
            throw Rejection(database, $"its retention policy {used.Name} has rows among the shared series. Choose another name");
        }

        bool mayHaveSharedRows = data.Databases.Contains(database) && !shared.Measurements.IsEmpty;
        if (!data.Databases.TryAddAsync(database).AsTask().GetAwaiter().GetResult())
        {
            throw Rejection(database, DatabaseNames.LimitMessage);
        }

        // What statements have defined for the name moves with it.
        SchemaEntry[] queries = [.. shared.ContinuousQueries.Values.Where(query => ContinuousQueries.Parse(query).Statement.Database == database)];
        IEnumerable<SchemaEntry> movedPolicies =
            own.DeclaredPolicies.IsEmpty ? policies.Select(policy => policy.OwnedBy("") with { IsBase = policy.IsDefault, Data = BaseData.Own }) : [];
        SchemaChange[] changes =
        [
            .. movedPolicies.Concat(queries).Append(DatabaseSchema.SeparationMarker).Select(entry => new SchemaChange(database, entry)),
            .. queries.Concat(policies).Select(entry => new SchemaChange("", entry, IsRemoval: true)),
        ];
        data.Schema.ChangeAsync(changes, CancellationToken.None).AsTask().GetAwaiter().GetResult();
        if (mayHaveSharedRows)
        {
            LogSeparated(open.Options.LoggerFactory.CreateLogger<TimeSeriesDatabase>(), database);
        }
    }

    private static bool HasSeries(ITenantData data, string label, string value)
    {
        var selection = new SeriesSelection([LabelMatcher.OneOf(label, [value])], TimeRange.All) { Limit = 1, IncludesRetained = true, Notes = new() };
        return data.Series.LabelValues(LabelNames.MetricName, selection, CancellationToken.None).Count > 0
            || data.TypedSeries.LabelValues(LabelNames.MetricName, selection, CancellationToken.None).Count > 0;
    }

    private static TsdbRecordException Rejection(string database, string reason) => new($"Nothing was written to the database \"{database}\": {reason}.");

    [LoggerMessage(20, LogLevel.Warning, "The database {Database} now has its own series. Any earlier lines with that name remain in the default database")]
    private static partial void LogSeparated(ILogger logger, string database);
}
