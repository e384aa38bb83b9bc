using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Consensus;

/// <summary>Relays the IPv6 connections of a port to its IPv4 listener.</summary>
/// <remarks>On <c>[::]</c> the cluster port accepts both families, so the Raft port must too, but DotNext cannot listen in dual mode.</remarks>
internal sealed class IPv6Relay : IAsyncDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
    private readonly CancellationTokenSource _stopping = new(); // has no timer or wait handle, so needs no disposal
    private Task _accepting = Task.CompletedTask;

    /// <summary>Starts listening.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public void Start(int port, ILogger log)
    {
        _listener.Bind(new IPEndPoint(IPAddress.IPv6Any, port));
        _listener.Listen();
        _accepting = new BackgroundLoop("raft_relay", TimeSpan.Zero, TimeProvider.System, new Backoff(TimeSpan.FromSeconds(1)))
            .RunAsync(AcceptAsync, log, _stopping.Token);

        async Task AcceptAsync() => _ = RelayAsync(await _listener.AcceptAsync(_stopping.Token).ConfigureAwait(false), port, _stopping.Token);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _accepting.ConfigureAwait(false);
        _listener.Dispose();
    }

    private static async Task RelayAsync(Socket accepted, int port, CancellationToken stop)
    {
        using Socket caller = accepted;
        try
        {
            caller.NoDelay = true;
            using var target = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await target.ConnectAsync(IPAddress.Loopback, port, stop).ConfigureAwait(false);
            await Task.WhenAny(CopyAsync(caller, target, stop), CopyAsync(target, caller, stop)).ConfigureAwait(false);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // The peer dials again.
        }
    }

    private static async Task CopyAsync(Socket from, Socket to, CancellationToken stop)
    {
        using var source = new NetworkStream(from);
        using var destination = new NetworkStream(to);
        await source.CopyToAsync(destination, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
