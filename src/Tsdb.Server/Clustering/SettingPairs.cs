using Tsdb.Cluster.Placement;

namespace Tsdb.Server.Clustering;

/// <summary>Converts between the cluster's settings and the plain pairs of <see cref="IClusterHost"/>.</summary>
internal static class SettingPairs
{
    public static ClusterSetting[] ToSettings(IEnumerable<(string Key, IReadOnlyList<string> Values)> pairs) =>
        [.. pairs.Select(pair => new ClusterSetting(pair.Key, pair.Values))];

    public static (string Key, IReadOnlyList<string> Values)[] Of(IEnumerable<ClusterSetting> settings) =>
        [.. settings.Select(setting => (setting.Name, setting.Values))];
}
