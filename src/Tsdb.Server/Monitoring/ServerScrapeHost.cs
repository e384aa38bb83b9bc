using Tsdb.Embedded;
using Tsdb.Monitoring.Scraping;

namespace Tsdb.Server.Monitoring;

/// <summary>Gives the scrapes of a tenant its database in all shard groups, under its limits.</summary>
/// <remarks>Separate from <see cref="ScrapeService"/>, which endpoints reference: loading a type loads the assemblies of its interfaces.</remarks>
internal sealed class ServerScrapeHost(string tenant, TenantDatabases databases, WorkAssignment assignment) : IScrapeHost
{
    /// <inheritdoc/>
    public TimeSeriesDatabase Database => databases.Of(tenant);

    /// <inheritdoc/>
    public bool IsAssigned(ulong hash) => assignment.HasTarget(hash);

    /// <inheritdoc/>
    public string? CheckWriteLimits() => databases.Find(tenant).CheckWriteLimits()?.Message;
}
