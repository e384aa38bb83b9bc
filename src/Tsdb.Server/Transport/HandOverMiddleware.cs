using Microsoft.AspNetCore.Http.Features;

namespace Tsdb.Server.Transport;

/// <summary>Moves requests, including body reads, to the thread pool, unless the endpoint is a <see cref="QuickEndpoint"/>.</summary>
internal sealed class HandOverMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<QuickEndpoint>() is null ? HandOverAsync(context) : next(context);

    private async Task HandOverAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? true)
        {
            PoolPipeReader.Install(context);
        }

        await PoolThread.Entered;
        await next(context);
    }
}
