using Tsdb.Server.Access;

namespace Tsdb.Server.Clustering;

/// <summary>Forwards the requests that this node cannot serve, as their <see cref="RoutePolicy"/> declares.</summary>
internal sealed class ClusterMiddleware(RequestDelegate next, IClusterHost cluster)
{
    /// <summary>Serves a request, whose endpoint is known.</summary>
    public Task InvokeAsync(HttpContext context) => RoutePolicy.Of(context).Forwarding switch
    {
        RouteForwarding.ToPrimary => cluster.ServeAtPrimaryAsync(context, next),
        RouteForwarding.ToDataNode when !cluster.HasSamples => cluster.ServeAtPrimaryAsync(context, next),
        _ => next(context),
    };
}
