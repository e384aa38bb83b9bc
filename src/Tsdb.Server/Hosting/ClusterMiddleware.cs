using Tsdb.Server.Transport;

namespace Tsdb.Server.Hosting;

/// <summary>
/// In a cluster, has requests that this server cannot answer answered by the one that can: writes where another one takes them, everything where this one holds
/// no samples.
/// </summary>
internal sealed class ClusterMiddleware(RequestDelegate next, ClusterHost cluster)
{
    /// <summary>Serves a request, whose endpoint is known.</summary>
    public Task InvokeAsync(HttpContext context)
    {
        bool isWrite = context.GetEndpoint()?.Metadata.GetMetadata<WritingEndpoint>() is not null;
        return isWrite || (!cluster.HasSamples && IsAboutSamples(context.Request.Path)) ? cluster.AnswerAsync(context, next) : next(context);
    }

    private static bool IsAboutSamples(PathString path) =>
        (path.StartsWithSegments("/api") && !path.StartsWithSegments("/api/v1/status") && !path.StartsWithSegments("/api/v1/admin"))
        || path.StartsWithSegments("/federate") || path.StartsWithSegments("/query") || path.StartsWithSegments("/api/v1/admin/tenants")
        || path.StartsWithSegments("/api/v1/status/tenant");
}
