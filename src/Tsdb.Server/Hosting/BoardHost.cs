using System.Runtime.CompilerServices;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Hosting;

/// <summary>This server's registry and usage, as other servers get to see them. Made only for a server in a cluster.</summary>
internal sealed class BoardHost(RegistryStore store, TenantTable tenants) : IBoardHost
{
    private readonly ConditionalWeakTable<Registry, ClusterSetting[]> _settings = [];

    /// <inheritdoc/>
    public IReadOnlyList<ClusterSetting> Settings =>
        _settings.GetValue(store.Current, registry => [.. registry.ToSettings().Select(setting => new ClusterSetting(setting.Key, setting.Values))]);

    /// <inheritdoc/>
    public void Adopt(IReadOnlyList<ClusterSetting> settings) => store.Adopt(settings.Select(setting => (setting.Name, setting.Values)));

    /// <inheritdoc/>
    public byte[] ReadUsage() => tenants.EncodeUsage();
}
