using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage;

namespace Tsdb.Cluster.Upgrade;

/// <summary>What the <see cref="GroupUpgrade"/> needs of its server.</summary>
internal sealed record GroupUpgradeHost(StorageEngine Engine, string DataDirectory, IFileSystem Files, TimeProvider Time, ILogger Log)
{
    /// <summary>Returns the data of the reserved tenant in all shard groups.</summary>
    public required Func<ITenantData> Reserved { get; init; }

    /// <summary>Returns null for a tenant that is unknown or being deleted.</summary>
    public required Func<string, TenantId?> FindTenant { get; init; }

    public required Func<bool> IsHomePrimary { get; init; }

    /// <summary>Returns the version of the shard map of a sharded cluster; otherwise 0.</summary>
    public required Func<long> RoutingVersion { get; init; }

    /// <summary>Returns the address of a standby that lacks the writes before a time; null if there is none.</summary>
    public required Func<DateTimeOffset, Task<string?>> FindLaggingStandbyAsync { get; init; }

    /// <summary>Changes when another node may have been the home primary.</summary>
    public (object?, long) Term => (Engine.Replicas, RoutingVersion());

    /// <summary>Returns the ID of a tenant, of which this node may not have learned yet.</summary>
    public TenantId IdOf(string tenant) => FindTenant(tenant) ?? TenantId.OfName(tenant);
}
