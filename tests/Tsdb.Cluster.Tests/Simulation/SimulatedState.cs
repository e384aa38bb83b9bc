using System.Globalization;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.State;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType
using Text = System.Text.Encoding;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>One kind of state as numbers by key, so that a <see cref="Ledger"/> can check it like the samples of a series.</summary>
/// <param name="Name">The kind.</param>
/// <param name="ChangeAsync">Sets the value of a key, or removes it for null.</param>
/// <param name="Read">Returns the keys and values.</param>
internal sealed record SimulatedState(
    string Name, Func<TimeSeriesDatabase, int, int?, Task> ChangeAsync, Func<TimeSeriesDatabase, IEnumerable<(string Key, string Value)>> Read)
{
    private static readonly CancellationToken None = CancellationToken.None;

    public static SimulatedState[] All { get; } =
    [
        InSchema<FieldEntry>((key, _) => new("t", key, [FieldType.Text], false), entry => (entry.Name, "1")) with { HasValues = false },
        InSchema<PolicyEntry>(
            (key, value) => PolicyEntry.Undeclared("", key) with { DurationNs = value }, entry => (entry.Name, $"{entry.DurationNs}")),
        InSchema<ContinuousQueryEntry>((key, value) => new(key, $"{value}", 0), entry => (entry.Name, entry.Text)),
        InSchema<DashboardEntry>((key, value) => new(key, $"{value}"), entry => (entry.Id, entry.Json)),
        new(
            "database",
            (database, key, value) => value is null ? database.Databases.RemoveAsync($"{key}").AsTask() : database.Databases.TryAddAsync($"{key}").AsTask(),
            database => database.Databases.All.Select(name => (name, "1"))) { HasValues = false },
        new("metadata", DescribeAsync, database => database.Metadata.List().Select(family => (family.Family, family.Help))) { HasRemovals = false },
        new("exemplar", ChangeExemplarAsync, database => database.Exemplars.Select([[]], TimeRange.All).Select(found => (found.Series["key"], "1")))
        {
            HasValues = false,
        },
        Raw(StateKind.RuleGroup),
        Raw(StateKind.PushedGroup),
    ];

    /// <summary>False if the request goes to the primary of the home group.</summary>
    public bool IsRouted { get; init; } = true;

    /// <summary>False if a key only exists or not; its value is then 1.</summary>
    public bool HasValues { get; init; } = true;

    public bool HasRemovals { get; init; } = true;

    public LabelSet Series { get; } = LabelSet.OfMetric(Name);

    /// <summary>Reads all kinds, with each key as a second.</summary>
    public static Dictionary<(LabelSet Series, long TimestampNs), double> ReadAll(SimulatedCluster cluster, TimeSeriesDatabase database) => (
        from kind in All
        from entry in kind.Read(kind.IsRouted || !cluster.IsSharded ? database : cluster.Primary.Running!.Database!)
        let second = long.Parse(entry.Key, CultureInfo.InvariantCulture)
        select ((kind.Series, second * Timestamps.NsPerSecond), double.Parse(entry.Value, CultureInfo.InvariantCulture))).ToDictionary();

    private static SimulatedState InSchema<T>(Func<string, int, T> create, Func<T, (string, string)> read)
        where T : SchemaEntry => new(
        typeof(T).Name,
        (database, key, value) => database.Open.Data.Schema.ChangeAsync([new SchemaChange("", create($"{key}", value ?? 0), value is null)], None).AsTask(),
        database => database.Open.Data.Schema.Read("").Entries.OfType<T>().Select(read));

    private static SimulatedState Raw(StateKind kind) => new(
        $"{kind}",
        (database, key, value) =>
        {
            StateLog state = database.Storage.Stored.State;
            state.Write(new StateRecord(kind, TenantId.Default, Text.UTF8.GetBytes($"{key}"), value is null ? null : Text.UTF8.GetBytes($"{value}")));
            return state.SaveAsync(kind, None).AsTask();
        },
        database => database.Storage.Stored.State.List(kind).Select(record => (Text.UTF8.GetString(record.Key), Text.UTF8.GetString(record.Value!))))
    {
        IsRouted = false,
    };

    private static Task DescribeAsync(TimeSeriesDatabase database, int key, int? value)
    {
        database.Metadata.Set(Text.UTF8.GetBytes($"{key}"), MetricType.Gauge, Text.UTF8.GetBytes($"{value}"), []);
        return database.Metadata.SaveAsync(None).AsTask();
    }

    private static Task ChangeExemplarAsync(TimeSeriesDatabase database, int key, int? value)
    {
        ITenantData data = database.Open.Data;
        if (value is null)
        {
            return data.DeleteAsync([[new LabelMatcher(MatchType.Equal, "key", $"{key}")]], TimeRange.All, None);
        }

        data.Exemplars.Add(LabelSet.OfMetric("e", ("key", $"{key}")).Canonical, [], 1, 1);
        return data.Exemplars.SaveAsync(None).AsTask();
    }
}
