using System.Runtime.CompilerServices;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Clustering;

/// <summary>Exposes this server's registry and usage to other nodes. Created only in a cluster.</summary>
internal sealed class RegistrySettingsHost(RegistryStore store, TenantTable tenants) : ISettingsHost
{
    private readonly ConditionalWeakTable<Registry, ClusterSetting[]> _settings = [];

    /// <inheritdoc/>
    public IReadOnlyList<ClusterSetting> Settings =>
        _settings.GetValue(store.Current, registry => SettingPairs.ToSettings(registry.ToSettings()));

    /// <inheritdoc/>
    public void Adopt(IReadOnlyList<ClusterSetting> settings) => store.Adopt(SettingPairs.Of(settings));

    /// <inheritdoc/>
    public byte[] ReadUsage() => tenants.EncodeUsage();
}
