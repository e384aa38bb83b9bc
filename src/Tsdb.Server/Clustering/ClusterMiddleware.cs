using Tsdb.Server.Access;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Clustering;

/// <summary>Forwards the requests that this node cannot serve, as their <see cref="RoutePolicy"/> declares, and marks reads of stale data.</summary>
internal sealed class ClusterMiddleware(RequestDelegate next, IClusterHost cluster)
{
    /// <summary>Serves a request. Must run after routing.</summary>
    public Task InvokeAsync(HttpContext context)
    {
        var policy = RoutePolicy.Of(context);
        if (policy.Forwarding == RouteForwarding.ToPrimary || (policy.Forwarding == RouteForwarding.ToDataNode && !cluster.HasSamples))
        {
            return cluster.ServeAtPrimaryAsync(context, next);
        }

        if (policy.Scope == RouteScope.Tenant)
        {
            StaleData.Mark(context, cluster.StaleReason); // before the read: a node that catches up meanwhile has still served stale data
        }

        return next(context);
    }
}
