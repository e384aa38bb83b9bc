using Tsdb.AspNetCore.Live;

namespace Tsdb.AspNetCore.Endpoints.Streaming;

/// <summary>Server-sent events (HTML standard): one event per message, and comments as heartbeats.</summary>
internal sealed class EventDelivery(HttpContext context) : Delivery(context)
{
    /// <summary>The content type.</summary>
    public const string MediaType = "text/event-stream";

    private static readonly byte[] Heartbeat = [.. ": heartbeat\n\n"u8];

    /// <inheritdoc/>
    public override async Task StartAsync(Action onDisconnect)
    {
        KeepSocketBufferSmall();
        Context.Response.ContentType = MediaType;
        Context.Response.Headers.CacheControl = "no-store";
        Context.Response.Headers["X-Accel-Buffering"] = "no"; // otherwise nginx buffers events
        await Context.Response.BodyWriter.FlushAsync();
    }

    /// <inheritdoc/>
    public override ValueTask SendAsync(LiveMessage message, CancellationToken cancellationToken) => WriteAsync(message.Event, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask HeartbeatAsync(CancellationToken cancellationToken) => WriteAsync(Heartbeat, cancellationToken);
}
