using Tsdb.Embedded.Configuration;
using Tsdb.Storage;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Configuration;

/// <summary>Decides which settings of a data directory take precedence over a server's own (docs/decisions/0118).</summary>
/// <remarks>
/// For example, a node has the flag 30d, and its cluster keeps 1y. Its file then says "1y overrides 30d and no flag". After the node has left, 1y applies until
/// the flag gets any other value. A copy does not know the flags that it will meet, so it overrides the first that would delete more.
/// </remarks>
internal static class InheritedSettings
{
    /// <summary>Returns the stored settings that take precedence.</summary>
    /// <exception cref="SettingException">A stored value is invalid.</exception>
    public static StoredSetting[] Choose(ServerOptions own, SettingsFile stored)
    {
        if (!own.InheritsSettings || !(stored.IsCopy || stored.Settings.Any(entry => entry.Overrides.Count > 0)))
        {
            return [];
        }

        // A copy must not write to the storage tier of its original unless the operator says so.
        StoredSetting[] known = [.. stored.Settings.Where(entry => Find(entry.Key) is { } setting && !(stored.IsCopy && setting == TierSettings.Url))];
        StoredSetting[] deleting = [.. known.Where(entry => SharedSettings.Deleting.Contains(Find(entry.Key)))];
        StorageOptions original = Apply(own, deleting).Storage;
        bool keepsAll = Apply(own, []).Storage.KeepsAllOf(original);
        var reader = new SettingReader(own.Layers);
        List<StoredSetting> inherited = [];
        foreach (StoredSetting entry in known)
        {
            IReadOnlyList<string> given = Given(reader, entry.Key);
            bool isOutdated = entry.Overrides.Any(former => given.SequenceEqual(former) || IsRespelled(own, entry.Key, given, former));
            if (isOutdated && (given.Count == 0 || DeletesMore(entry)))
            {
                inherited.Add(entry);
            }
            else if (stored.IsCopy && DeletesMore(entry))
            {
                inherited.Add(entry with { Overrides = [.. entry.Overrides, given] });
            }
        }

        return [.. inherited];

        bool DeletesMore(StoredSetting entry) => !keepsAll && deleting.Contains(entry) && !Apply(own, deleting.Except([entry])).Storage.KeepsAllOf(original);
    }

    /// <summary>Returns a server's settings with some of them replaced.</summary>
    public static ServerOptions Apply(ServerOptions own, IEnumerable<StoredSetting> inherited)
    {
        ServerOptions adopted = SharedSettings.Adopt(own, inherited.Select(entry => (entry.Key, entry.Values)));
        return adopted with { Storage = adopted.Storage with { ReadCommittedRetention = own.Storage.ReadCommittedRetention, Packing = own.Storage.Packing } };
    }

    /// <summary>Describes the settings that a node gets from its cluster or its primary. Other keys are skipped.</summary>
    public static StoredSetting[] OfCluster(ServerOptions own, IEnumerable<(string Key, IReadOnlyList<string> Values)> shared)
    {
        var reader = new SettingReader(own.Layers);
        return
        [
            .. from entry in shared
               where Find(entry.Key) is not null
               let given = Given(reader, entry.Key)
               select new StoredSetting(entry.Key, entry.Values, given.Count == 0 ? [[]] : [[], given]),
        ];
    }

    /// <summary>Returns the cluster-wide setting with a key; null if this release has none.</summary>
    public static Setting? Find(string key) => SharedSettings.All.FirstOrDefault(setting => setting.Key == key);

    // 720h is still the stale 30d, and so are the same rules in another order.
    private static bool IsRespelled(ServerOptions own, string key, IReadOnlyList<string> given, IReadOnlyList<string> former)
    {
        if (given.Count == 0 || former.Count == 0 || !SharedSettings.Deleting.Contains(Find(key)))
        {
            return false;
        }

        StorageOptions now = Apply(own, []).Storage;
        StorageOptions before = Apply(own, [new StoredSetting(key, former, [])]).Storage;
        return now.KeepsAllOf(before) && before.KeepsAllOf(now);
    }

    private static IReadOnlyList<string> Given(SettingReader reader, string key) =>
        Find(key) is { } setting && reader.IsSet(setting) ? reader.TextsOf(setting) : [];
}
