using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Transport;

namespace Tsdb.Server.Clustering;

/// <summary>Forwards the requests that this node cannot serve, as their <see cref="RoutePolicy"/> declares, and marks reads of stale data.</summary>
internal sealed class ClusterMiddleware(RequestDelegate next, IClusterHost cluster)
{
    /// <summary>Serves a request. Must run after routing.</summary>
    public Task InvokeAsync(HttpContext context)
    {
        var policy = RoutePolicy.Of(context);
        if (policy.Forwarding >= RouteForwarding.ToPrimary || (policy.Forwarding == RouteForwarding.ToDataNode && !cluster.ServesReads))
        {
            return cluster.ServeAtPrimaryAsync(context, next);
        }

        return policy.Scope == RouteScope.Tenant && !cluster.IsSharded ? ReadLocallyAsync(context) : next(context);
    }

    private async Task ReadLocallyAsync(HttpContext context)
    {
        StaleData.Mark(context, cluster.StaleReason); // before the read: a node that catches up meanwhile has still served stale data
        using CancellationTokenRegistration onSharded = cluster.SingleGroupEnded.UnsafeRegister(static request => ((HttpContext)request!).Abort(), context);
        await next(context);
    }
}
