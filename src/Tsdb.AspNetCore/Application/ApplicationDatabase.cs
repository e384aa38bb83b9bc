using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;

namespace Tsdb.AspNetCore.Application;

/// <summary>An application's database: one tenant on one node, which the host opens and closes. Safe for concurrent use.</summary>
internal sealed class ApplicationDatabase(TimeSeriesDatabase database, EndpointOptions options) : IDatabaseHost, IClusterView
{
    /// <inheritdoc/>
    public bool IsReady => database.IsOpen;

    /// <inheritdoc/>
    public TimeSeriesDatabase Database => IsReady ? database : throw database.State.Unavailable();

    /// <inheritdoc/>
    public EndpointOptions Options => options;

    /// <inheritdoc/>
    public bool IsSharded => false;

    /// <inheritdoc/>
    public bool HasSamples => true;

    /// <inheritdoc/>
    public string? NodeName => null;

    /// <inheritdoc/>
    public string? UnreadyReason => null;

    /// <inheritdoc/>
    public string? StaleReason => null;

    /// <inheritdoc/>
    public TimeSeriesDatabase For(HttpContext context) => Database;

    /// <inheritdoc/>
    public TimeSeriesDatabase For(Tenant tenant, bool allowsPartial = false) => Database;

    /// <inheritdoc/>
    public TimeSeriesDatabase ReadableFor(HttpContext context) => Database;

    /// <inheritdoc/>
    public bool AllowsPartial(HttpContext context) => QueryRequest.AllowsPartial(context, options.Query.Engine);

    /// <inheritdoc/>
    public void ThrowIfNotReady()
    {
        if (Database.Outage is { } outage)
        {
            throw outage;
        }
    }

    /// <inheritdoc/>
    public Task ServeAtPrimaryAsync(HttpContext context, RequestDelegate local) => local(context);

    /// <inheritdoc/>
    public Task<string> SnapshotNodeAsync(bool withHead, bool isForTransfer, CancellationToken cancellationToken) =>
        Database.Storage.SnapshotAsync(withHead, isForTransfer, cancellationToken);
}
