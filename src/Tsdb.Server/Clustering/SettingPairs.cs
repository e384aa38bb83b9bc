using Tsdb.Cluster.Placement;
using Tsdb.Embedded.Configuration;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Clustering;

/// <summary>Converts between the cluster's settings and the plain pairs of <see cref="IClusterHost"/>.</summary>
internal static class SettingPairs
{
    public static ClusterSetting[] ToSettings(IEnumerable<(string Key, IReadOnlyList<string> Values)> pairs) =>
    [
        .. StoredPolicySetting.Write(pairs.Select(pair => new StoredSetting(pair.Key, pair.Values, [])))
            .Select(stored => new ClusterSetting(stored.Key, stored.Values)),
    ];

    public static (string Key, IReadOnlyList<string> Values)[] Of(IEnumerable<ClusterSetting> settings) =>
        [.. StoredPolicySetting.Read([.. settings.Select(one => new StoredSetting(one.Name, one.Values, []))]).Select(one => (one.Key, one.Values))];
}
