using Tsdb.AspNetCore.Transport;

namespace Tsdb.Server.Transport;

/// <summary>Ends a request of the web UI as soon as its connection closes. A browser never half-closes: it closes when its user cancels.</summary>
internal static class BrowserDisconnects
{
    /// <summary>The middleware.</summary>
    public static Task ObserveAsync(HttpContext context, RequestDelegate next) =>
        context.Request.Headers.XRequestedWith == "XMLHttpRequest" ? AbortOnCloseAsync(context, next) : next(context);

    private static async Task AbortOnCloseAsync(HttpContext context, RequestDelegate next)
    {
        await using CancellationTokenRegistration registration = HalfCloseFeature.AbortAtOnce(context);
        await next(context);
    }
}
