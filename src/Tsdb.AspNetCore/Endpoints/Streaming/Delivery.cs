using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Live;

namespace Tsdb.AspNetCore.Endpoints.Streaming;

/// <summary>The transport that delivers messages to one client. Not thread-safe.</summary>
/// <remarks>Each protocol has a subclass.</remarks>
internal abstract class Delivery(HttpContext context)
{
    /// <summary>Messages are sent in pieces of this size, so that a stalled connection buffers a few pieces instead of the entire message.</summary>
    protected const int PieceBytes = 32 << 10;

    private const int SocketBufferBytes = 64 << 10;

    /// <summary>True if the response ends once the client is up to date, and the client polls again.</summary>
    public virtual bool IsPoll => false;

    protected HttpContext Context => context;

    /// <summary>Starts the response.</summary>
    /// <param name="onDisconnect">Called if the client closes the stream at the protocol level.</param>
    public abstract Task StartAsync(Action onDisconnect);

    /// <summary>Sends a message, waiting while the client does not read.</summary>
    public abstract ValueTask SendAsync(LiveMessage message, CancellationToken cancellationToken);

    /// <summary>Sends a keep-alive.</summary>
    public virtual ValueTask HeartbeatAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>Ends the response.</summary>
    /// <param name="reason">Why the server ends it; null for a normal end.</param>
    /// <param name="cancellationToken">Cancels waiting for a stalled client.</param>
    public virtual async Task EndAsync(Failure? reason, CancellationToken cancellationToken)
    {
        if (reason is not null)
        {
            await SendAsync(await LiveMessage.OfAsync(id: null, reason), cancellationToken);
        }
    }

    /// <summary>Keeps the kernel from queuing megabytes of old messages for a slow client. HTTP/2 shares its socket and has its own flow control.</summary>
    protected void KeepSocketBufferSmall()
    {
        if (!HttpProtocol.IsHttp2(context.Request.Protocol) && context.Features.Get<IConnectionSocketFeature>()?.Socket is Socket socket)
        {
            socket.SendBufferSize = SocketBufferBytes;
        }
    }

    /// <summary>Writes to the response body.</summary>
    protected async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        for (int at = 0; at < bytes.Length; at += PieceBytes)
        {
            if ((await context.Response.BodyWriter.WriteAsync(bytes[at..Math.Min(at + PieceBytes, bytes.Length)], cancellationToken)).IsCompleted)
            {
                context.Abort(); // the client is gone; otherwise a half-closed connection would linger
            }
        }
    }
}
