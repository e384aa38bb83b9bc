using Tsdb.AspNetCore.Tenants;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Server.Clustering;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Monitoring;

/// <summary>Finds a tenant's database for work that no request has started. Look it up for each unit of work, because tenants and routing change.</summary>
internal sealed class TenantDatabases(TenantTable tenants, IClusterHost cluster)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <exception cref="UnavailableException">The tenant does not exist.</exception>
    public Tenant Find(string name) =>
        tenants.FindUsable(name) ?? throw new UnavailableException($"Tenant {name} does not exist. Create it with tsdb tenant create.", RetryAfter);

    /// <summary>Returns the database, which covers all shard groups and omits an unavailable one only if that is allowed.</summary>
    /// <exception cref="UnavailableException">It is not open, or the tenant does not exist.</exception>
    public TimeSeriesDatabase Of(string name, bool allowsPartial = false)
    {
        TimeSeriesDatabase local = Find(name).Database ?? throw new UnavailableException("The database is not open.", RetryAfter);
        return cluster.IsSharded ? cluster.Route(local.Tenant, allowsPartial) : local;
    }
}
