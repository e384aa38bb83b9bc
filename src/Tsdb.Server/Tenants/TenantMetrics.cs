using System.Diagnostics.Metrics;
using Tsdb.AspNetCore.Tenants;

namespace Tsdb.Server.Tenants;

/// <summary>Per-tenant usage metrics, with the tag <c>tenant</c>. Not created on a server that has only the default tenant.</summary>
internal sealed class TenantMetrics : IDisposable
{
    public const string MeterName = "Tsdb.Tenants";

    private readonly Meter _meter = new(MeterName);

    public TenantMetrics(TenantTable tenants)
    {
        _meter.CreateObservableCounter("tenant_samples", Each(tenant => tenant.Usage.Samples), "{sample}", "Samples written through this server.");
        _meter.CreateObservableCounter("tenant_queries", Each(tenant => tenant.Usage.Queries), "{query}", "Queries and exports executed by this server.");
        _meter.CreateObservableCounter("tenant_query", Each(tenant => tenant.Usage.QueryTime.TotalSeconds), "s", "Time spent executing queries and exports.");
        _meter.CreateObservableGauge("tenant_series", Each(tenant => tenant.Size.Series), "{series}", "Series in memory, without deleted ones.");
        _meter.CreateObservableGauge("tenant_stored", Each(tenant => tenant.Size.Bytes), "By", "Size of the tenant's data in blocks and in memory.");
        _meter.CreateObservableCounter(
            "tenant_writes_refused", Each(tenant => tenant.RejectedWrites), "{request}", "Writes rejected by the tenant's rate or storage limit.");
        _meter.CreateObservableCounter("tenant_series_refused", Each(tenant => tenant.RejectedSeries), "{series}", "New series rejected by the series limit.");
        _meter.CreateObservableGauge(
            "tenant_limit",
            () => tenants.All.SelectMany(tenant => tenant.Limits.Select(
                limit => new Measurement<double>(limit.Value, new("tenant", tenant.Name), new("limit", limit.Key.Name)))),
            description: "The effective limits of a tenant; durations are in seconds.");

        Func<IEnumerable<Measurement<double>>> Each(Func<Tenant, double> read) =>
            () => tenants.All.Select(tenant => new Measurement<double>(read(tenant), new KeyValuePair<string, object?>("tenant", tenant.Name)));
    }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
