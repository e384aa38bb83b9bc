using System.Net;
using System.Net.Sockets;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Relays MQTT 3.1.1 to a port on loopback, and can lose the answers for markers. All client IDs but the subscriber's have a hyphen.</summary>
internal sealed class MarkerRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private string? _onlySession;
    private int _markerConnections;
    private volatile TcpClient? _session;

    public MarkerRelay(int port)
    {
        Port = port;
        _listener.Start();
        _ = AcceptAsync();
    }

    /// <summary>The broker's port for later connections.</summary>
    public int Port { get; set; }

    /// <summary>True to end a marker's connection once the broker has accepted it.</summary>
    public bool LosesAnswers { get; set; }

    /// <summary>The value of <see cref="MarkerConnections"/> at a single one whose answer is lost.</summary>
    public int LostAnswer { get; set; }

    /// <summary>True to end the subscriber's connection with that one.</summary>
    public bool CutsAtLostAnswer { get; set; }

    /// <summary>The number of the subscriber's connections that a marker's is yet to end.</summary>
    public int Cuts { get; set; }

    /// <summary>Is awaited before a marker's connection is relayed.</summary>
    public Func<Task> BeforeMarker { get; set; } = () => Task.CompletedTask;

    /// <summary>Is awaited before one of the session's guard is. Those are not counted, and with <see cref="LosesAnswers"/> do not reach the broker.</summary>
    public Func<Task> BeforeGuard { get; set; } = () => Task.CompletedTask;

    /// <summary>True to refuse a guard's connection.</summary>
    public bool RefusesGuards { get; set; }

    /// <summary>The number of a guard's connections that are yet to be ended once the broker has accepted them.</summary>
    public int LostGuardAnswers { get; set; }

    /// <summary>True to refuse a connection in MQTT 3.1.1 that would give the broker a second session.</summary>
    public bool AllowsOneSession { get; set; }

    /// <summary>True to end the subscriber's connection once the broker has accepted it.</summary>
    public bool LosesSessionAnswers { get; set; }

    /// <summary>True to refuse the subscriber's connection in MQTT 3.1.1.</summary>
    public bool RefusesSession { get; set; }

    public int MarkerConnections => Volatile.Read(ref _markerConnections);

    public string Url => $"mqtt://{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    // It ends with an exception once the listener is closed.
    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = RelayAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private bool Admits(byte[] connect)
    {
        (bool cleans, string clientId) = ((connect[7] & 2) != 0, System.Text.Encoding.ASCII.GetString(connect, 12, connect[11]));
        bool admits = (_onlySession ?? clientId) == clientId;
        _onlySession = !admits ? _onlySession : cleans ? null : clientId;
        return admits;
    }

    private async Task RelayAsync(TcpClient accepted)
    {
        using TcpClient client = accepted;
        using var broker = new TcpClient("127.0.0.1", Port) { NoDelay = true };
        client.NoDelay = true;
        (NetworkStream front, NetworkStream back) = (client.GetStream(), broker.GetStream());
        byte[] header = new byte[2];
        await front.ReadExactlyAsync(header);
        byte[] connect = new byte[header[1]];
        await front.ReadExactlyAsync(connect);
        bool isMarker = connect.Contains((byte)'-');
        if ((AllowsOneSession && !Admits(connect)) || (RefusesGuards && Packets.IsOfGuard(connect)) || (RefusesSession && !isMarker))
        {
            await front.WriteAsync(Packets.Refusal);
            return;
        }

        if (Packets.IsOfGuard(connect))
        {
            await BeforeGuard();
            (bool isUnanswered, LostGuardAnswers) = (LostGuardAnswers > 0, Math.Max(LostGuardAnswers - 1, 0));
            await (LosesAnswers ? Task.CompletedTask : PassAsync(isUnanswered));
            return;
        }

        if (!isMarker)
        {
            _session = client;
        }
        else if (Cuts > 0 && _session is { } session)
        {
            (Cuts, _session) = (Cuts - 1, null);
            session.Dispose();
        }

        await (isMarker ? BeforeMarker() : Task.CompletedTask);
        bool isLost = isMarker && (Interlocked.Increment(ref _markerConnections) == LostAnswer || LosesAnswers);
        await PassAsync(isLost || (!isMarker && LosesSessionAnswers), cut: isLost && CutsAtLostAnswer ? _session : null);

        async Task PassAsync(bool losesAnswer, TcpClient? cut = null)
        {
            await back.WriteAsync((byte[])[.. header, .. connect]);
            cut?.Dispose();
            await (losesAnswer ? back.ReadExactlyAsync(header).AsTask() : Task.WhenAny(front.CopyToAsync(back), back.CopyToAsync(front)));
        }
    }
}
