using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Clustering;

/// <summary>Exposes this server's registry, retention and usage to other nodes. Created only in a cluster.</summary>
internal sealed class RegistrySettingsHost(RegistryStore store, SettingsStore stored, TenantTable tenants, Action onRetentionExtended) : ISettingsHost
{
    private volatile Shown? _shown;

    /// <inheritdoc/>
    public IReadOnlyList<ClusterSetting> Settings
    {
        get
        {
            (Registry registry, SettingsFile file) = (store.Current, stored.Current);
            if (_shown is { } shown && ReferenceEquals(shown.Registry, registry) && ReferenceEquals(shown.File, file))
            {
                return shown.Settings;
            }

            IEnumerable<StoredSetting> deleting = file.Settings.Where(entry => SharedSettings.Deleting.Any(setting => setting.Key == entry.Key));
            ClusterSetting[] settings = SettingPairs.ToSettings(registry.ToSettings().Concat(deleting.Select(entry => (entry.Key, entry.Values))));
            _shown = new Shown(registry, file, settings);
            return settings;
        }
    }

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

    private sealed record Shown(Registry Registry, SettingsFile File, ClusterSetting[] Settings);
}
