namespace Tsdb.AspNetCore.Transport;

/// <summary>Rejects cross-origin requests to a <see cref="MutatingEndpoint"/>.</summary>
internal sealed class CsrfMiddleware(RequestDelegate next, CsrfGuard csrf)
{
    public Task InvokeAsync(HttpContext context)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<MutatingEndpoint>() is not null)
        {
            csrf.Check(context.Request);
        }

        return next(context);
    }
}
