using System.Net;
using System.Net.Sockets;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>A session's backlog is stored, and replays of retained messages are not.</summary>
public sealed class MqttBacklogTests
{
    private const string Topic = "m/{device}?db=home";
    private const string CountAll = "SELECT count(n) FROM m";
    private const byte Subscribe = 0x82;

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Restart_WithAnAddedPatternOnAedes_StoresTheRetainedBacklogButNoReplay()
    {
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path);
        await using (ServerProcess first = await Subscriber.StartAsync(_directory["data"], broker, [Topic], "--mqtt-protocol", "3.1.1"))
        {
            await first.TerminateAsync();
            await first.WaitForExitAsync();
        }

        await broker.PublishAsync("m/a", Enumerable.Repeat("{\"n\":1}", 1500), retains: true);
        await broker.PublishAsync("added/a", ["{\"n\":1}"], retains: true);
        await using ServerProcess server =
            await Subscriber.StartAsync(_directory["data"], broker, [Topic, "added/{device}?db=home&measurement=m"], "--mqtt-protocol", "3.1.1");

        await Subscriber.UntilHandledAsync(server, 1501);
        Assert.That((await Subscriber.NumberAsync(server, CountAll), await Subscriber.SumAsync(server, "retained")), Is.EqualTo((1500, 1)));
    }

    [Test]
    public async Task Restart_WhileAedesStallsInARetainedBacklog_StoresAllOfItButNoReplay()
    {
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path, backlogStallSeconds: 14);
        await using (ServerProcess first = await Subscriber.StartAsync(_directory["data"], broker, ["m/a/{device}?db=home"], "--mqtt-protocol", "3.1.1"))
        {
            await first.TerminateAsync();
            await first.WaitForExitAsync();
        }

        await broker.PublishAsync("m/a/one", Enumerable.Repeat("{\"n\":1}", 8), retains: true);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, ["m/{room}/{device}?db=home"], "--mqtt-protocol", "3.1.1");

        await Subscriber.UntilHandledAsync(server, 9);
        Assert.That((await Subscriber.NumberAsync(server, CountAll), await Subscriber.SumAsync(server, "retained")), Is.EqualTo((8, 1)));
    }

    [Test]
    public async Task Restart_WithAWidenedPatternUnderTraffic_SubscribesSoonAndReplaysNothing()
    {
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await broker.PublishAsync("m/a/old", ["{\"n\":1}"], retains: true);
        await using (ServerProcess first = await Subscriber.StartAsync(_directory["data"], broker, ["m/a/{device}?db=home"], "--mqtt-protocol", "3.1.1"))
        {
            await Subscriber.UntilHandledAsync(first, 1);
            await first.TerminateAsync();
            await first.WaitForExitAsync();
        }

        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, ["m/{room}/{device}?db=home"], "--mqtt-protocol", "3.1.1");
        int published = 0;
        for (; (await Subscriber.StatusAsync(server)).TryGetProperty("error", out _); published++)
        {
            Assert.That(published, Is.LessThan(60), "traffic delays the subscription");
            await broker.PublishAsync("m/a/busy", Subscriber.Readings(published, 1));
            await Task.Delay(500);
        }

        await broker.PublishAsync("m/b/new", ["{\"n\":1}"]);
        await Subscriber.UntilNumberAsync(server, "SELECT count(n) FROM m WHERE room = 'b'", 1);
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(published + 1));
        Assert.That(server.Output, Does.Contain("m/+/+ is not subscribed until"));
    }

    // The test speaks MQTT 3.1.1 itself, to control when the broker sends what.
    [TestCase(false, Description = "The session has lost the filter, which is subscribed again, and replays a message")]
    [TestCase(true, Description = "A backlog with the retain flag starts late")]
    public async Task Reconnect_WithAPresentSession_TellsTheBacklogFromAReplay(bool hasBacklog)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using ServerProcess server = await StartAsync(listener, Topic);
        using (TcpClient first = await listener.AcceptTcpClientAsync())
        {
            await first.GetStream().WriteAsync((byte[])[0x20, 2, 0, 0]);
            await GrantAsync(first.GetStream());
            await Subscriber.UntilConnectedAsync(server);
            await Task.Delay(TimeSpan.FromSeconds(15)); // until no replay is due any more
        }

        using TcpClient second = await listener.AcceptTcpClientAsync();
        await second.GetStream().WriteAsync((byte[])[0x20, 2, 1, 0, 0xD0, 0]); // CONNACK and PINGRESP
        await (hasBacklog ? Task.Delay(TimeSpan.FromSeconds(3)) : GrantAsync(second.GetStream()));
        await second.GetStream().WriteAsync(Retained(1));

        await Subscriber.UntilHandledAsync(server, 1);
        Assert.That(await Subscriber.NumberAsync(server, "SELECT count(value) FROM m"), Is.EqualTo(hasBacklog ? 1 : 0));

        static byte[] Retained(byte number) => [0x33, 8, 0, 3, .. "m/a"u8, 0, number, (byte)('0' + number)];
    }

    [Test]
    public async Task Crash_DuringAReplay_StoresTheBacklogAndAtMostOneWindow()
    {
        const int retained = 200;
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        for (int device = 0; device < retained; device++)
        {
            await broker.PublishAsync($"m/d{device}", ["{\"n\":1}"], retains: true);
        }

        // The first connection gets through to the broker, but not back, so nothing is acknowledged.
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using (ServerProcess first = await StartAsync(listener, Topic))
        {
            using TcpClient client = await listener.AcceptTcpClientAsync();
            using var upstream = new TcpClient("127.0.0.1", broker.Port);
            await upstream.GetStream().WriteAsync(await ReadPacketAsync(client.GetStream()));
            await client.GetStream().WriteAsync(await ReadPacketAsync(upstream.GetStream()));
            await upstream.GetStream().WriteAsync(await ReadPacketAsync(client.GetStream()));
            Assert.That((await ReadPacketAsync(upstream.GetStream()))[0], Is.EqualTo(0x90), "SUBACK");
        }

        await broker.PublishAsync("m/a", Enumerable.Repeat("{\"n\":1}", 30), retains: true);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic], "--mqtt-protocol", "3.1.1");

        await Subscriber.UntilHandledAsync(server, retained + 30);
        Assert.That(await Subscriber.NumberAsync(server, $"{CountAll} WHERE device = 'a'"), Is.EqualTo(30));
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.AtMost(30 + 20), "Mosquitto's window is 20");
    }

    [Test]
    public async Task Stop_DuringAReplay_AcknowledgesAllOfIt()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using ServerProcess server = await StartAsync(listener, Topic);
        using TcpClient connection = await listener.AcceptTcpClientAsync();
        await connection.GetStream().WriteAsync((byte[])[0x20, 2, 0, 0]);
        await GrantAsync(connection.GetStream());

        for (byte id = 1; id <= 50; id++)
        {
            await connection.GetStream().WriteAsync((byte[])[0x33, 8, 0, 3, .. "m/a"u8, 0, id, (byte)'1']);
            Assert.That(await ReadPacketAsync(connection.GetStream()), Is.EqualTo((byte[])[0x40, 2, 0, id]));
            await (id == 5 ? server.TerminateAsync() : Task.Delay(10));
        }
    }

    [Test]
    public async Task Restart_WithAWidenedPatternAfterABurst_KeepsTheOldFilterForWhatIsHeldBack()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using (ServerProcess first = await StartAsync(listener, "m/a?db=home"))
        {
            using TcpClient connection = await listener.AcceptTcpClientAsync();
            await connection.GetStream().WriteAsync((byte[])[0x20, 2, 0, 0]);
            await GrantAsync(connection.GetStream());
            await Subscriber.UntilConnectedAsync(first);
        }

        await using ServerProcess server = await StartAsync(listener, Topic);
        using TcpClient second = await listener.AcceptTcpClientAsync();
        IEnumerable<byte> burst = Enumerable.Range(1, 50).SelectMany(id => (byte[])[0x32, 8, 0, 3, .. "m/a"u8, 0, (byte)id, (byte)'1']);
        await second.GetStream().WriteAsync((byte[])[0x20, 2, 1, 0, .. burst]);
        long start = TimeProvider.System.GetTimestamp();
        await GrantAsync(second.GetStream());

        Assert.That(TimeProvider.System.GetElapsedTime(start), Is.GreaterThan(TimeSpan.FromSeconds(30)), "the redelivery timer of NATS");
    }

    private static async Task GrantAsync(NetworkStream stream)
    {
        byte[] packet;
        while ((packet = await ReadPacketAsync(stream))[0] != Subscribe)
        {
            Assert.That(packet[0], Is.Not.EqualTo(0xA2), "UNSUBSCRIBE");
            await stream.WriteAsync(packet[0] == 0xC0 ? (byte[])[0xD0, 0] : []);
        }

        await stream.WriteAsync((byte[])[0x90, 3, packet[2], packet[3], 1]);
    }

    // Of up to 129 bytes.
    private static async Task<byte[]> ReadPacketAsync(NetworkStream stream)
    {
        byte[] header = new byte[2];
        await stream.ReadExactlyAsync(header).AsTask().WaitAsync(Eventually.MaxWait);
        byte[] packet = [.. header, .. new byte[header[1]]];
        await stream.ReadExactlyAsync(packet.AsMemory(2));
        return packet;
    }

    private Task<ServerProcess> StartAsync(TcpListener broker, string topic) => ServerProcess.StartAsync(
        _directory["data"], "--mqtt-broker", $"mqtt://{broker.LocalEndpoint}", "--mqtt-topics", topic, "--mqtt-protocol", "3.1.1");
}
