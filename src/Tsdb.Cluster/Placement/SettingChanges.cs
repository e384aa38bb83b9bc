using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Cluster.Placement;

/// <summary>Changes of the cluster-wide settings.</summary>
internal static class SettingChanges
{
    private const int MaxBytes = 768 << 10; // they are part of every committed map; enough for a few thousand tenants with their tokens

    /// <summary>
    /// Adds the settings that the cluster has no values for. The founder supplies all of them, and a member of a newer release supplies the new ones.
    /// </summary>
    public static ShardMap AddSettings(this ShardMap map, IEnumerable<ClusterSetting> settings) =>
        map.SetSettings(settings.Where(setting => map.Settings.All(known => known.Name != setting.Name)));

    /// <summary>Returns true if a setting has the given values. An unknown setting equals an empty list.</summary>
    public static bool HasValues(this ShardMap map, ClusterSetting setting) =>
        (map.Settings.FirstOrDefault(known => known.Name == setting.Name)?.Values ?? []).SequenceEqual(setting.Values);

    /// <summary>Sets the values of settings.</summary>
    /// <exception cref="PlacementException">They exceed a size limit.</exception>
    public static ShardMap SetSettings(this ShardMap map, IEnumerable<ClusterSetting> settings)
    {
        ClusterSetting[] changed = [.. settings.Where(setting => !map.Settings.Contains(setting))];
        if (changed.Length == 0)
        {
            return map;
        }

        ClusterSetting[] all = [.. map.Settings.ExceptBy(changed.Select(setting => setting.Name), setting => setting.Name).Concat(changed)];
        if (Array.Find(changed, setting => setting.Values.Count > ushort.MaxValue || setting.Values.Any(IsTooLong)) is { } large)
        {
            throw new PlacementException($"{large.Name} has more than {ushort.MaxValue} values, or a value longer than {ushort.MaxValue} bytes.");
        }

        int bytes = all.Sum(setting => Text.UTF8.GetByteCount(setting.Name) + setting.Values.Sum(Text.UTF8.GetByteCount));
        return bytes <= MaxBytes
            ? map with { Settings = [.. all.OrderBy(setting => setting.Name, StringComparer.Ordinal)] }
            : throw new PlacementException($"The cluster-wide settings would take {bytes} bytes; the limit is {MaxBytes}.");
    }

    private static bool IsTooLong(string value) => Text.UTF8.GetByteCount(value) > ushort.MaxValue;
}
