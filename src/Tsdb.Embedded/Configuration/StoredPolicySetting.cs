using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Embedded.Configuration;

/// <summary>Converts <see cref="StorageSettings.EnforceRetentionPolicies"/> to and from its form in SETTINGS and in a cluster's shard map.</summary>
/// <remarks>
/// Release 0.6.0 stored false for a server without that flag, and cannot read auto. So a stored false means auto, and a stated false also sets
/// <see cref="OffKey"/>. Specification: docs/formats/state-files.md#settings.
/// </remarks>
internal static class StoredPolicySetting
{
    /// <summary>The key that has the value true while no duration is to be enforced.</summary>
    public const string OffKey = "Storage:EnforceRetentionPolicies:Off";

    private static Setting<bool?> Setting => StorageSettings.EnforceRetentionPolicies;

    /// <summary>Returns settings as they are stored. <see cref="OffKey"/> has no values if it is not set.</summary>
    public static IEnumerable<StoredSetting> Write(IEnumerable<StoredSetting> settings)
    {
        foreach (StoredSetting entry in settings)
        {
            if (entry.Key != Setting.Key)
            {
                yield return entry;
                continue;
            }

            bool? value = ValueOf(entry);
            yield return entry with { Values = [value == true ? "true" : "false"] };
            yield return new StoredSetting(OffKey, value == false ? ["true"] : [], []);
        }
    }

    /// <summary>Reverses <see cref="Write"/>.</summary>
    public static StoredSetting[] Read(IReadOnlyList<StoredSetting> stored)
    {
        bool isOff = stored.Any(entry => entry is { Key: OffKey, Values.Count: > 0 });
        return [.. stored.Where(entry => entry.Key != OffKey).Select(entry => MeansAuto(entry) ? entry with { Values = [Setting.DefaultText] } : entry)];

        bool MeansAuto(StoredSetting entry) => entry.Key == Setting.Key && ValueOf(entry) == false && !isOff;
    }

    /// <summary>Encodes the file SETTINGS.</summary>
    public static byte[] Encode(SettingsFile file) =>
        (file with { Settings = [.. Write(file.Settings).Where(entry => entry is not { Key: OffKey, Values: [] })] }).Encode();

    /// <inheritdoc cref="SettingsFile.Decode"/>
    public static SettingsFile Decode(ReadOnlySpan<byte> bytes, string path)
    {
        var file = SettingsFile.Decode(bytes, path);
        return file with { Settings = Read(file.Settings) };
    }

    /// <summary>Returns the value in a decoded file; null for auto.</summary>
    public static bool? ValueIn(SettingsFile file) =>
        file.Settings.FirstOrDefault(entry => entry.Key == Setting.Key) is { } found ? ValueOf(found) : null;

    private static bool? ValueOf(StoredSetting entry) => entry.Values is [.., var text] && Setting.Parse(text, out bool? value) ? value : null;
}
