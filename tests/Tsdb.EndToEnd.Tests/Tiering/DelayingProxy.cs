using System.Net;
using System.Net.Sockets;

namespace Tsdb.EndToEnd.Tests.Tiering;

/// <summary>Forwards connections to a loopback port, and adds a delay to each GET request.</summary>
internal sealed class DelayingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _port;
    private readonly TimeSpan _delay;
    private int _chunkRequests;

    public DelayingProxy(int port, TimeSpan delay)
    {
        (_port, _delay) = (port, delay);
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Endpoint => $"http://{_listener.LocalEndpoint}";

    /// <summary>Returns the number of requests for objects of blocks since the last call.</summary>
    public int TakeCount() => Interlocked.Exchange(ref _chunkRequests, 0);

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task ForwardAsync(TcpClient accepted)
    {
        using TcpClient client = accepted;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _port);
        await Task.WhenAny(server.GetStream().CopyToAsync(client.GetStream()), ForwardRequestsAsync(client.GetStream(), server.GetStream()));
    }

    private async Task ForwardRequestsAsync(Stream from, Stream to)
    {
        byte[] buffer = new byte[64 << 10];
        while (await from.ReadAsync(buffer) is > 0 and int length)
        {
            if (buffer.AsSpan(0, length).StartsWith("GET "u8))
            {
                Interlocked.Add(ref _chunkRequests, buffer.AsSpan(0, length).IndexOf("/blocks/"u8) >= 0 ? 1 : 0);
                await Task.Delay(_delay);
            }

            await to.WriteAsync(buffer.AsMemory(0, length));
        }
    }
}
