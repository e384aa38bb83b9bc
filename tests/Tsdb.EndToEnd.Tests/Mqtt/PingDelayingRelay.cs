using System.Net;
using System.Net.Sockets;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Relays one connection after another to a broker on loopback. What follows a short CONNECT packet waits for the broker's answer.</summary>
internal sealed class PingDelayingRelay : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _relaying;

    public PingDelayingRelay(int brokerPort)
    {
        Listener.Start();
        _relaying = RelayAsync(brokerPort);
    }

    public TcpListener Listener { get; } = new(IPAddress.Loopback, 0);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _relaying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Listener.Dispose();
        _stop.Dispose();
    }

    private async Task RelayAsync(int brokerPort)
    {
        while (true)
        {
            using TcpClient client = await Listener.AcceptTcpClientAsync(_stop.Token);
            using var broker = new TcpClient("127.0.0.1", brokerPort);
            (NetworkStream down, NetworkStream up) = (client.GetStream(), broker.GetStream());
            await CopyPacketAsync(down, up);
            await CopyPacketAsync(up, down);
            await Task.Delay(TimeSpan.FromMilliseconds(200), _stop.Token); // until the broker has begun its backlog
            await Task.WhenAny(down.CopyToAsync(up, _stop.Token), up.CopyToAsync(down, _stop.Token));
        }
    }

    private async Task CopyPacketAsync(NetworkStream from, NetworkStream to)
    {
        byte[] header = new byte[2];
        await from.ReadExactlyAsync(header, _stop.Token);
        byte[] packet = [.. header, .. new byte[header[1]]];
        await from.ReadExactlyAsync(packet.AsMemory(2), _stop.Token);
        await to.WriteAsync(packet, _stop.Token);
    }
}
