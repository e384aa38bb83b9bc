using System.Net;
using System.Net.Sockets;
using Tsdb.Testing.Mqtt;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>Answers that Mosquitto cannot be made to give. The test is the broker, packet by packet.</summary>
public sealed class MqttHandshakeTests : MqttFixture
{
    private const byte Connect = 0x10, Subscribe = 0x82, Ping = 0xC0;
    private const byte Granted = 1, Refused = 0x80;

    private static readonly string[] Version311 = ["--mqtt-protocol", "3.1.1"];

    private TcpListener _listener = null!;

    private string Url => $"mqtt://{_listener.LocalEndpoint}";

    [SetUp]
    public void Listen()
    {
        _listener = new TcpListener(IPAddress.Loopback, 0);
        _listener.Start();
    }

    [TearDown]
    public void StopListening() => _listener.Dispose();

    [Test]
    public async Task Connect_ToABrokerThatClosesTheConnectionForMqtt5_NamesTheSetting()
    {
        await using RunningServer server = await StartAsync(Url, [Topic]);

        await (await AcceptAsync(answer: [])).DisposeAsync();

        await Subscriber.UntilFailsAsync(server, "");
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("error").ToString(), Does.EndWith("set Mqtt:Protocol to 3.1.1"));
    }

    [Test]
    public async Task Connect_WithAShorterSessionExpiry_ShowsIt()
    {
        await using RunningServer server = await StartAsync(Url, [Topic]);

        await using NetworkStream link = await AcceptAsync([0x20, 8, 0, 0, 5, 0x11, 0, 0, 3600 >> 8, 3600 & 0xFF]);
        await link.WriteAsync((byte[])[0x90, 4, .. (await ReadAsync(link, Subscribe))[..2], 0, Granted]);

        await Subscriber.UntilConnectedAsync(server);
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("sessionExpirySeconds").GetInt64(), Is.EqualTo(3600));
        Assert.That(server.Output, Does.Contain("for only 3600 s"));
    }

    [Test]
    public async Task Reconnection_AfterARefusedFilter_AsksForItAgain()
    {
        await using RunningServer server = await StartAsync(Url, [Topic], Version311);
        await using (NetworkStream first = await AcceptAsync(hasSession: false))
        {
            await AnswerSubscriptionAsync(first, Refused);
            await Subscriber.UntilFailsAsync(server, "the broker has refused the filter m/+");
        }

        await using NetworkStream second = await AcceptAsync(hasSession: true);
        await AnswerSubscriptionAsync(second, Granted);

        await Subscriber.UntilConnectedAsync(server);
        Assert.That((await Subscriber.StatusAsync(server)).TryGetProperty("error", out _), Is.False);
    }

    [Test]
    public async Task Reconnection_AfterACutInANewSession_SubscribesAlthoughTheRecordHasTheFilter()
    {
        await using RunningServer server = await StartAsync(Url, [Topic], Version311);
        await using (NetworkStream first = await AcceptAsync(hasSession: false))
        {
            await AnswerSubscriptionAsync(first, Granted);
            await Subscriber.UntilConnectedAsync(server);
        }

        await using (NetworkStream cut = await AcceptAsync(hasSession: false))
        {
            await ReadAsync(cut, Subscribe);
        }

        await using NetworkStream third = await AcceptAsync(hasSession: true);
        await AnswerSubscriptionAsync(third, Granted);

        await Subscriber.UntilConnectedAsync(server);
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(1));
    }

    [Test]
    public async Task Reconnection_InMqtt5_IsUpAndStores_WhileTheAnswerToItsRenewalFollowsTheBacklog()
    {
        await using RunningServer server = await StartAsync(Url, [Topic]);
        await using (NetworkStream first = await AcceptAsync([0x20, 3, 0, 0, 0]))
        {
            await first.WriteAsync((byte[])[0x90, 4, .. (await ReadAsync(first, Subscribe))[..2], 0, Granted]);
            await Subscriber.UntilConnectedAsync(server);
        }

        await using NetworkStream second = await AcceptAsync([0x20, 3, 1, 0, 0]);
        await ReadAsync(second, Subscribe);
        await second.WriteAsync((byte[])[0x30, 7, 0, 3, .. "m/a"u8, 0, .. "7"u8]);

        await Subscriber.UntilHandledAsync(server, 1);
        Assert.That(await server.Client.GetStringAsync("/metrics"), Does.Match(@"\nmqtt_up(\{.*\})? 1"));
    }

    [Test]
    public async Task Stop_WhileTheBrokerDoesNotAnswer_StoresTheLateQos0Messages()
    {
        RunningServer stopped = await StartAsync(Url, [Topic], Version311);
        await using NetworkStream link = await AcceptAsync(hasSession: false);
        await AnswerSubscriptionAsync(link, Granted);
        await Subscriber.UntilConnectedAsync(stopped);

        Task stopping = stopped.DisposeAsync().AsTask();
        await ReadAsync(link, Ping);
        await link.WriteAsync((byte[])[0x30, 6, 0, 3, .. "m/a7"u8]);
        await stopping;

        await using RunningServer server = await RunningServer.StartInAsync(Files["data"]);
        Assert.That(await Subscriber.RowsAsync(server), Is.EqualTo(["m,device=a value=7 now"]));
    }

    // Returns the body of a packet, which has fewer than 128 bytes.
    private static async Task<byte[]> ReadAsync(NetworkStream link, byte type)
    {
        using var timeout = new CancellationTokenSource(Eventually.MaxWait);
        byte[] header = new byte[2];
        await link.ReadExactlyAsync(header, timeout.Token);
        Assert.That(header[0], Is.EqualTo(type));
        byte[] body = new byte[header[1]];
        await link.ReadExactlyAsync(body, timeout.Token);
        return body;
    }

    private static async Task AnswerSubscriptionAsync(NetworkStream link, byte result) =>
        await link.WriteAsync((byte[])[0x90, 3, .. (await ReadAsync(link, Subscribe))[..2], result]);

    private Task<NetworkStream> AcceptAsync(bool hasSession) => AcceptAsync([0x20, 2, Convert.ToByte(hasSession), 0]);

    private async Task<NetworkStream> AcceptAsync(byte[] answer)
    {
        var link = new NetworkStream(await _listener.AcceptSocketAsync().WaitAsync(Eventually.MaxWait), ownsSocket: true);
        await ReadAsync(link, Connect);
        await link.WriteAsync(answer);
        return link;
    }
}
