using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Clustering;

/// <summary>Exposes this server's registry, retention and usage to other nodes. Created only in a cluster.</summary>
internal sealed class RegistrySettingsHost(RegistryStore store, SettingsStore stored, TenantTable tenants, TokenUse tokenUse, Action onRetentionExtended)
    : ISettingsHost
{
    private volatile Shown? _shown;

    /// <inheritdoc/>
    public IReadOnlyList<ClusterSetting> Settings => Show().Settings;

    /// <inheritdoc/>
    public void Adopt(IReadOnlyList<ClusterSetting> settings)
    {
        stored.Adopt(SettingPairs.Of(settings));
        store.Adopt(SettingPairs.Of(settings));
        if (stored.KeepsMoreAfterRestart)
        {
            onRetentionExtended();
        }
    }

    /// <inheritdoc/>
    public byte[] ReadUsage() => tenants.EncodeUsage();

    /// <inheritdoc/>
    public byte[] ReadTokenUse() => (tokenUse.ToFile() with { Revoked = [] }).Encode();

    private Shown Show()
    {
        (Registry registry, SettingsFile file) = (store.Current, stored.Current);
        if (_shown is { } shown && ReferenceEquals(shown.Registry, registry) && ReferenceEquals(shown.File, file))
        {
            return shown;
        }

        return _shown = new Shown(registry, file, SettingsOf(registry, file));
    }

    private static ClusterSetting[] SettingsOf(Registry registry, SettingsFile file)
    {
        IEnumerable<StoredSetting> deleting = file.Settings.Where(entry => SharedSettings.Deleting.Any(setting => setting.Key == entry.Key));
        return SettingPairs.ToSettings(registry.ToSettings().Concat(deleting.Select(entry => (entry.Key, entry.Values))));
    }

    private sealed record Shown(Registry Registry, SettingsFile File, ClusterSetting[] Settings);
}
