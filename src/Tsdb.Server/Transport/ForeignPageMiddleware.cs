namespace Tsdb.Server.Transport;

/// <summary>Rejects cross-origin requests to a <see cref="ChangingEndpoint"/>.</summary>
internal sealed class ForeignPageMiddleware(RequestDelegate next, ForeignPages pages)
{
    public Task InvokeAsync(HttpContext context)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<ChangingEndpoint>() is not null)
        {
            pages.Refuse(context.Request);
        }

        return next(context);
    }
}
