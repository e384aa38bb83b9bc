using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Tsdb.AspNetCore.Transport;

namespace Tsdb.Server.Transport;

/// <summary>Serves clients that half-close the connection after sending their request, as <c>nc -N</c> does.</summary>
/// <remarks>
/// Kestrel treats a half-close as a disconnect. The two are indistinguishable until data is sent, so a request continues for <see cref="GracePeriod"/> before
/// it is aborted. A reset connection is aborted immediately.
/// </remarks>
internal static class HalfClosedConnections
{
    /// <summary>How long a request may continue after a half-close.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    /// <summary>Wraps a connection handler.</summary>
    public static ConnectionDelegate Serve(ConnectionDelegate next) => async connection =>
    {
        using var aborted = new CancellationTokenSource();
        await using CancellationTokenRegistration registration = connection.ConnectionClosed.UnsafeRegister(_ => OnClosed(connection, aborted), null);
        connection.Features.Set(new HalfCloseFeature(connection.ConnectionClosed));
        connection.ConnectionClosed = aborted.Token;
        connection.Transport = new Duplex(new LateEndPipeReader(connection.Transport.Input), connection.Transport.Output);
        await next(connection);
    };

    private static void OnClosed(ConnectionContext connection, CancellationTokenSource aborted)
    {
        if (CanSend(connection.Features.Get<IConnectionSocketFeature>()?.Socket))
        {
            aborted.CancelAfter(GracePeriod);
        }
        else
        {
            aborted.Cancel();
        }
    }

    // An empty send fails on a reset connection.
    private static bool CanSend(Socket? socket)
    {
        try
        {
            SocketError error = SocketError.NotConnected;
            socket?.Send(ReadOnlySpan<byte>.Empty, SocketFlags.None, out error);
            return error == SocketError.Success;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
