using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> of HA deduplication and of the relabeling of pushed data.</summary>
internal static class IngestSettings
{
    /// <summary>The value that turns either off.</summary>
    public const string None = "none";

    public static Setting<string> HaReplicaLabel { get; } = SettingTypes.Text(
        "Write:HaReplicaLabel", "NAME", "a label name, or none", None,
        "Label that tells the replicas of an HA pair apart. Remote write then keeps one elected replica per cluster, and removes this label.");

    public static Setting<string> HaClusterLabel { get; } = SettingTypes.Text(
        "Write:HaClusterLabel", "NAME", "a label name", "cluster", "Label that the replicas of an HA pair share. A series without it is not deduplicated.");

    public static Setting<TimeSpan> HaFailoverTimeout { get; } = SettingTypes.Duration(
        "Write:HaFailoverTimeout", TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(30),
        "Silence after which another replica is elected.");

    public static Setting<long> HaMaxClusters { get; } = SettingTypes.Count(
        "Write:HaMaxClusters", "clusters", 1000, 1, 100_000, "Maximum HA clusters per tenant. Those that were silent for 1 h make room for new ones.");

    public static Setting<string> RelabelConfig { get; } = SettingTypes.Text(
        "Write:RelabelConfig", "FILE", "a file path, or none", None,
        "YAML list of relabeling steps for all pushed series. It has the syntax of `metric_relabel_configs`, and is read at startup.");

    /// <summary>All of them, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [HaReplicaLabel, HaClusterLabel, HaFailoverTimeout, HaMaxClusters, RelabelConfig];
}
