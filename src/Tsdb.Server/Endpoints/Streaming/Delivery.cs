using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Tsdb.Server.Errors;
using Tsdb.Server.Live;

namespace Tsdb.Server.Endpoints.Streaming;

/// <summary>A way to get messages to one client. Not thread-safe.</summary>
/// <remarks>To be derived from, once for each protocol.</remarks>
internal abstract class Delivery(HttpContext context)
{
    /// <summary>Messages are sent in pieces of this size: for a client that does not read, the connection holds a few of them, not the whole message.</summary>
    protected const int PieceBytes = 32 << 10;

    private const int SocketBufferBytes = 64 << 10;

    /// <summary>True where the answer ends as soon as the client is up to date, and it asks again.</summary>
    public virtual bool IsPoll => false;

    /// <summary>The request.</summary>
    protected HttpContext Context => context;

    /// <summary>Begins the answer.</summary>
    /// <param name="clientLeft">To be called where the protocol has a way of its own to say goodbye.</param>
    public abstract Task BeginAsync(Action clientLeft);

    /// <summary>Sends a message, waiting while the client does not read.</summary>
    public abstract ValueTask SendAsync(LiveMessage message, CancellationToken cancellationToken);

    /// <summary>Shows that the server is still there.</summary>
    public virtual ValueTask HeartbeatAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>Ends the answer.</summary>
    /// <param name="reason">Why the server ends it; null when the client has what it wanted.</param>
    /// <param name="cancellationToken">Gives up on a client that does not read.</param>
    public virtual async Task EndAsync(Failure? reason, CancellationToken cancellationToken)
    {
        if (reason is not null)
        {
            await SendAsync(await LiveMessage.OfAsync(id: null, reason), cancellationToken);
        }
    }

    /// <summary>Keeps the system from queueing megabytes of old messages for a slow client. HTTP/2 shares its socket, and has windows for that.</summary>
    protected void KeepSocketBufferSmall()
    {
        if (!HttpProtocol.IsHttp2(context.Request.Protocol) && context.Features.Get<IConnectionSocketFeature>()?.Socket is Socket socket)
        {
            socket.SendBufferSize = SocketBufferBytes;
        }
    }

    /// <summary>Sends bytes of the answer's body.</summary>
    protected async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        for (int at = 0; at < bytes.Length; at += PieceBytes)
        {
            if ((await context.Response.BodyWriter.WriteAsync(bytes[at..Math.Min(at + PieceBytes, bytes.Length)], cancellationToken)).IsCompleted)
            {
                context.Abort(); // nobody is there; a client that has only closed its side would be waited for
            }
        }
    }
}
