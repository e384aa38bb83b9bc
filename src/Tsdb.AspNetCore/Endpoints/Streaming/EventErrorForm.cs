using System.Globalization;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Live;

namespace Tsdb.AspNetCore.Endpoints.Streaming;

/// <summary>Sends a transient error as an event stream: <c>EventSource</c> reconnects when a stream ends, but never after a status other than 200.</summary>
/// <remarks>Once the server is ready, clients that do not ask for <c>text/event-stream</c>, as <c>EventSource</c> does, get the error's own status.</remarks>
internal sealed class EventErrorForm(IDatabaseHost host) : ErrorForm.PrometheusForm
{
    private static readonly TimeSpan DefaultRetryDelay = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public override async Task WriteAsync(HttpContext context, Failure failure)
    {
        IHeaderDictionary headers = context.Request.Headers;
        bool isTransient = failure.Status is StatusCodes.Status503ServiceUnavailable or StatusCodes.Status429TooManyRequests;
        bool wantsEvents = headers.Accept.ToString().Contains(EventDelivery.MediaType, StringComparison.OrdinalIgnoreCase);
        if (!isTransient || headers.SecWebSocketKey.Count > 0 || (host.IsReady && !wantsEvents))
        {
            await base.WriteAsync(context, failure);
            return;
        }

        double retryMs = Math.Ceiling((failure.RetryAfter ?? DefaultRetryDelay).TotalMilliseconds);
        context.Response.StatusCode = StatusCodes.Status200OK;
        context.Response.ContentType = EventDelivery.MediaType;
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.WriteAsync(string.Create(CultureInfo.InvariantCulture, $"retry: {retryMs:F0}\n"), context.RequestAborted);
        await context.Response.BodyWriter.WriteAsync((await LiveMessage.OfAsync(id: null, failure)).Event, context.RequestAborted);
    }
}
