using System.Net;
using System.Net.Sockets;

namespace Tsdb.Cluster.Tests.Transport;

/// <summary>A TCP proxy to a node that counts the bytes in both directions.</summary>
internal sealed class CountingRelay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;
    private long _bytes;

    public CountingRelay(int port)
    {
        _listener.Start();
        _accepting = AcceptAsync(port);
    }

    /// <summary>The listening address, as HOST:PORT.</summary>
    public string Address => _listener.LocalEndpoint.ToString()!;

    /// <summary>The bytes relayed so far.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync(int port)
    {
        var relayed = new List<Task>();
        try
        {
            while (true)
            {
                relayed.Add(RelayAsync(await _listener.AcceptTcpClientAsync(_stopping.Token), port));
            }
        }
        finally
        {
            await Task.WhenAll(relayed);
        }
    }

    private async Task RelayAsync(TcpClient caller, int port)
    {
        using (caller)
        using (var node = new TcpClient())
        {
            await node.ConnectAsync(IPAddress.Loopback, port, _stopping.Token);
            await Task.WhenAny(CopyAsync(caller.GetStream(), node.GetStream()), CopyAsync(node.GetStream(), caller.GetStream()));
        }
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to)
    {
        byte[] buffer = new byte[16 << 10];
        for (int length; (length = await from.ReadAsync(buffer, _stopping.Token)) > 0;)
        {
            Interlocked.Add(ref _bytes, length);
            await to.WriteAsync(buffer.AsMemory(0, length), _stopping.Token);
        }
    }
}
