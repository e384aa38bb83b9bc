using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Tsdb.EndToEnd.Tests.Network;

/// <summary>Forwards connections to a loopback port in delayed packets. All connections share the bandwidth of each direction.</summary>
internal sealed class SlowLink : IDisposable
{
    private const int WindowPackets = 64; // in flight on one connection

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly TimeSpan[] _busyUntil = new TimeSpan[2]; // by direction; also the lock
    private readonly int _port;
    private readonly double _bitsPerSecond;
    private readonly TimeSpan _delay;
    private readonly int _packetBytes;
    private TaskCompletionSource _cut = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SlowLink(int port, double bitsPerSecond, TimeSpan delay, int packetBytes = 1460)
    {
        (_port, _bitsPerSecond, _delay, _packetBytes) = (port, bitsPerSecond, delay, packetBytes);
        _listener.Start();
        _ = AcceptAsync();
    }

    /// <summary>The host and port to connect to.</summary>
    public string Address => $"{_listener.LocalEndpoint}";

    /// <summary>The bytes of both directions so far.</summary>
    public long ForwardedBytes { get; private set; }

    /// <summary>Closes all open connections.</summary>
    public void Cut() => Interlocked.Exchange(ref _cut, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ConnectAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task ConnectAsync(TcpClient accepted)
    {
        using TcpClient client = accepted;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _port);
        await Task.WhenAny(ForwardAsync(client.GetStream(), server.GetStream(), 0), ForwardAsync(server.GetStream(), client.GetStream(), 1), _cut.Task);
    }

    private async Task ForwardAsync(Stream from, Stream to, int direction)
    {
        var packets = Channel.CreateBounded<(byte[] Bytes, TimeSpan Arrival)>(WindowPackets);
        _ = ReceiveAsync();
        await foreach ((byte[] bytes, TimeSpan arrival) in packets.Reader.ReadAllAsync())
        {
            await Task.Delay(Max(arrival - _clock.Elapsed, TimeSpan.Zero));
            await to.WriteAsync(bytes);
        }

        async Task ReceiveAsync()
        {
            try
            {
                byte[] buffer = new byte[_packetBytes];
                while (await from.ReadAsync(buffer) is > 0 and int length)
                {
                    await packets.Writer.WriteAsync((buffer[..length], Transmit(direction, length) + _delay));
                }
            }
            finally
            {
                packets.Writer.Complete();
            }
        }
    }

    // Returns when the packet will have left.
    private TimeSpan Transmit(int direction, int bytes)
    {
        lock (_busyUntil)
        {
            ForwardedBytes += bytes;
            return _busyUntil[direction] = Max(_busyUntil[direction], _clock.Elapsed) + TimeSpan.FromSeconds(bytes * 8 / _bitsPerSecond);
        }
    }

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
