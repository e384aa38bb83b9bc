using System.Net.WebSockets;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Live;

namespace Tsdb.AspNetCore.Endpoints.Streaming;

/// <summary>A WebSocket (RFC 6455) with one text message per message. Heartbeats are control frames, and client messages are discarded.</summary>
internal sealed class WebSocketDelivery(HttpContext context) : Delivery(context), IAsyncDisposable
{
    private WebSocket? _socket;
    private Task _receiving = Task.CompletedTask; // started with the response, awaited by DisposeAsync

    /// <inheritdoc/>
    public override async Task StartAsync(Action onDisconnect)
    {
        KeepSocketBufferSmall();
        _socket = await Context.WebSockets.AcceptWebSocketAsync();
        _receiving = ReceiveAsync(_socket, onDisconnect);
    }

    /// <inheritdoc/>
    public override async ValueTask SendAsync(LiveMessage message, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> json = message.Json;
        for (int at = 0; at < json.Length; at += PieceBytes)
        {
            int end = Math.Min(at + PieceBytes, json.Length);
            await _socket!.SendAsync(json[at..end], WebSocketMessageType.Text, endOfMessage: end == json.Length, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public override async Task EndAsync(Failure? reason, CancellationToken cancellationToken)
    {
        await base.EndAsync(reason, cancellationToken);
        WebSocketCloseStatus status = reason?.Status switch
        {
            null => WebSocketCloseStatus.NormalClosure,
            StatusCodes.Status503ServiceUnavailable => WebSocketCloseStatus.EndpointUnavailable,
            _ => WebSocketCloseStatus.PolicyViolation,
        };
        await _socket!.CloseOutputAsync(status, reason?.ErrorType, cancellationToken);
        await _receiving.WaitAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!_receiving.IsCompleted)
        {
            Context.Abort();
        }

        await _receiving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // a broken connection is a normal disconnect
        _socket?.Dispose();
    }

    private static async Task ReceiveAsync(WebSocket socket, Action onDisconnect)
    {
        Memory<byte> dropped = new byte[128];
        try
        {
            do
            {
                await Task.Yield(); // a client that keeps sending must not monopolize a pool thread
            }
            while ((await socket.ReceiveAsync(dropped, CancellationToken.None)).MessageType != WebSocketMessageType.Close);
        }
        finally
        {
            onDisconnect();
        }
    }
}
