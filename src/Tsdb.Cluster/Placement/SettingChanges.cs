using Text = System.Text.Encoding; // Tsdb.Encoding is a namespace here

namespace Tsdb.Cluster.Placement;

/// <summary>Changes of the settings that all members share.</summary>
internal static class SettingChanges
{
    private const int MaxBytes = 768 << 10; // they are part of every map that the voters decide; some thousand tenants with their tokens fit

    /// <summary>
    /// Takes over settings that the cluster has no values of yet: the first member gives them all, and one of a later version those that came with it.
    /// </summary>
    public static ShardMap AddSettings(this ShardMap map, IEnumerable<ClusterSetting> settings) =>
        map.SetSettings(settings.Where(setting => map.Settings.All(known => known.Name != setting.Name)));

    /// <summary>Says whether a setting has these values; none are also those of one that the cluster does not know.</summary>
    public static bool Holds(this ShardMap map, ClusterSetting setting) =>
        (map.Settings.FirstOrDefault(known => known.Name == setting.Name)?.Values ?? []).SequenceEqual(setting.Values);

    /// <summary>Gives settings other values.</summary>
    /// <exception cref="PlacementException">Together they are too long.</exception>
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
            throw new PlacementException($"{large.Name} has more than {ushort.MaxValue} values, or one of more bytes.");
        }

        int bytes = all.Sum(setting => Text.UTF8.GetByteCount(setting.Name) + setting.Values.Sum(Text.UTF8.GetByteCount));
        return bytes <= MaxBytes
            ? map with { Settings = [.. all.OrderBy(setting => setting.Name, StringComparer.Ordinal)] }
            : throw new PlacementException($"The settings that all servers share would take {bytes} bytes; {MaxBytes} are the most.");
    }

    private static bool IsTooLong(string value) => Text.UTF8.GetByteCount(value) > ushort.MaxValue;
}
