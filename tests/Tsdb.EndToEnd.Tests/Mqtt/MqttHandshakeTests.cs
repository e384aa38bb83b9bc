using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using static Tsdb.EndToEnd.Tests.Mqtt.Packets;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Connections that end at a chosen packet. The tests speak MQTT 3.1.1 themselves, to control when the broker sends what.</summary>
public sealed class MqttHandshakeTests
{
    private const string Topic = "m/{device}?db=home";
    private const string CountAll = "SELECT count(n) FROM m";
    private const string SumAll = "SELECT sum(value) FROM m";
    private const string NoLimit = "unlimited"; // with which each connection subscribes, and needs no marker
    private const int AedesResults = 1; // for the probe
    private const int StandardResults = 2;

    private static readonly byte[] Burst = [.. Enumerable.Repeat((byte[])[0x30, 6, 0, 3, .. "m/a1"u8], 200).SelectMany(message => message)]; // with QoS 0

    private TemporaryDirectory _directory = null!;
    private TcpListener _listener = null!;

    [SetUp]
    public void Listen()
    {
        (_directory, _listener) = (new TemporaryDirectory(), new TcpListener(IPAddress.Loopback, 0));
        _listener.Start();
    }

    [TearDown]
    public void Close()
    {
        _listener.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Start_WithAnUnknownSessionAndACutProbe_StoresEachMessageOnce_AndNoReplay()
    {
        await using ServerProcess server = await StartAsync();
        using (TcpClient first = await AcceptAsync())
        {
            await ReadPacketAsync(first.GetStream());
            await first.GetStream().WriteAsync((byte[])[0x20, 2, 1, 0, 0x30, 6, 0, 3, .. "m/a7"u8, .. Message(1)]); // CONNACK, and a QoS 0 message first
            Assert.That((await ReadPacketAsync(first.GetStream()))[0], Is.EqualTo(Subscribe), "the probe");
            await Subscriber.UntilAsync(server, status => status.GetProperty("queuedBytes").GetInt64() > 0);
        }

        using TcpClient second = await AcceptAsync();
        NetworkStream stream = second.GetStream();
        await stream.WriteAsync((byte[])[0x20, 2, 1, 0, .. Message(1)]);
        await AnswerProbeAsync(stream, StandardResults);
        await GrantAsync(stream);
        await stream.WriteAsync(Message(2, isRetained: true));

        await Subscriber.UntilHandledAsync(server, 3);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.EqualTo(1));
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(8));
    }

    [Test]
    public async Task Restart_AfterALostResponse_DoesNotDoubtASessionThatDelivers()
    {
        await SubscribeAndKillAsync(AedesResults);
        await using ServerProcess server = await StartAsync();
        await LoseResponseAsync();
        using TcpClient client = await ResumeAsync(Message(1));

        Assert.That(await ReadPacketAsync(client.GetStream()), Is.EqualTo((byte[])[0x40, 2, 0, 1]), "PUBACK, and no probe");
        await GrantAsync(client.GetStream());
        await Subscriber.UntilConnectedAsync(server);
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.Zero);
    }

    [Test]
    public async Task Restart_OnAedes_SubscribesOnce_AndStoresNoReplay()
    {
        await SubscribeAndKillAsync(AedesResults);
        await using ServerProcess server = await StartAsync();
        using (TcpClient first = await ResumeAsync())
        {
            await GrantAsync(first.GetStream());
            await first.GetStream().WriteAsync(Message(7, isRetained: true));
            await AnswerClosingAsync(first.GetStream());
        }

        using TcpClient second = await ResumeAsync(Message(1));

        await Subscriber.UntilConnectedAsync(server);
        await Subscriber.UntilHandledAsync(server, 1);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(1));
    }

    [Test]
    public async Task Restart_AfterALostResponse_IdentifiesTheBrokerOfASilentSessionAgain_AndSubscribes()
    {
        await SubscribeAndKillAsync(StandardResults);
        await using ServerProcess server = await StartAsync();
        await LoseResponseAsync();
        (await ResumeAsync()).Dispose(); // which ends too early to show whether the session is empty
        using (TcpClient client = await ResumeAsync())
        {
            await AnswerProbeAsync(client.GetStream(), AedesResults);
            Assert.That((await Subscriber.StatusAsync(server)).GetProperty("connected").GetBoolean(), Is.False, "The filter may be missing.");
            await GrantAsync(client.GetStream());
            await Subscriber.UntilConnectedAsync(server);
        }

        using TcpClient last = await ResumeAsync(Message(7, isRetained: true));

        await Subscriber.UntilHandledAsync(server, 1);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(7));
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(1));
    }

    [Test]
    public async Task Restart_AfterARefusal_DoesNotDoubtASilentSession()
    {
        await SubscribeAndKillAsync(AedesResults);
        await using ServerProcess server = await StartAsync();
        using TcpClient refused = await AcceptAsync();
        await ReadPacketAsync(refused.GetStream());
        await refused.GetStream().WriteAsync(Refusal);

        using TcpClient client = await ResumeAsync();
        await GrantAsync(client.GetStream());

        await Subscriber.UntilConnectedAsync(server);
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.Zero);
    }

    [Test]
    public async Task Start_WithARefusalOnAFullDisk_ReportsTheRefusal()
    {
        using SmallDisk disk = SmallDisk.TryMount(_directory["data"], mebibytes: 64) ?? throw new IgnoreException("Mounting a small disk needs root.");
        await using ServerProcess server = await StartAsync("--storage-shard-count", "1");
        using TcpClient refused = await AcceptAsync();
        await ReadPacketAsync(refused.GetStream());

        await Subscriber.FillDiskAsync(server, disk);
        await refused.GetStream().WriteAsync(Refusal);

        await Eventually.HoldsAsync(() => Task.FromResult(IsLogged("No connection to")), Eventually.MaxWait, () => server.Output);
        Assert.That(IsLogged("the broker has refused the connection"), Is.True, server.Output);

        bool IsLogged(string text) => server.Output.Contains(text, StringComparison.Ordinal);
    }

    [Test]
    public async Task Reconnection_ForAFullQueue_StoresTheLateQos0Messages_AndDoesNotSubscribeAgain()
    {
        const int QueueBytes = 32 << 20;
        await SubscribeAndKillAsync(StandardResults);
        await using ServerProcess server = await StartAsync();
        using (TcpClient first = await ResumeAsync())
        {
            await GrantAsync(first.GetStream());
            await Subscriber.UntilConnectedAsync(server);
            await LimitRateAsync("1");
            await Eventually.HoldsAsync(() => StallsAfterBurstAsync(first.GetStream()), Eventually.MaxWait, () => server.Output);
            byte[] tooLarge = [0x87, 0x80, 0x80, 0x10, 0, 3, .. "m/a"u8, 0, 1, .. new byte[QueueBytes]];
            await first.GetStream().WriteAsync((byte[])[0x32, .. tooLarge]); // with QoS 1, which closes the queue
            await first.GetStream().WriteAsync((byte[])[0x30, 6, 0, 3, .. "m/b7"u8, 0x30, .. tooLarge]); // with QoS 0
            await Subscriber.UntilAsync(server, status => status.GetProperty("dropped").GetInt64() > 0);
            await LimitRateAsync("none");
            await AnswerClosingAsync(first.GetStream());
        }

        using TcpClient second = await ResumeAsync();

        await Subscriber.UntilConnectedAsync(server); // which a renewal without an answer would prevent
        Assert.That(second.Available, Is.Zero);
        Assert.That(await Subscriber.NumberAsync(server, $"{SumAll} WHERE device = 'b'"), Is.EqualTo(7));
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("dropped").GetInt64(), Is.EqualTo(1));

        async Task LimitRateAsync(string rate) =>
            (await server.Client.PutAsync($"/api/v1/admin/tenants?name=default&samples_per_second={rate}", content: null)).EnsureSuccessStatusCode();

        async Task<bool> StallsAfterBurstAsync(NetworkStream stream)
        {
            await stream.WriteAsync(Burst);
            return (await Subscriber.StatusAsync(server)).TryGetProperty("error", out _);
        }
    }

    [Test]
    public async Task Stop_DuringARenewal_ClosesTheConnectionInOrder()
    {
        await SubscribeAndKillAsync(StandardResults);
        await using ServerProcess server = await StartAsync();
        using TcpClient client = await ResumeAsync();
        Assert.That((await ReadPacketAsync(client.GetStream()))[0], Is.EqualTo(Subscribe));

        await server.TerminateAsync();

        await AnswerClosingAsync(client.GetStream());
    }

    [Test]
    public async Task Stop_WhileTheBrokerDoesNotAnswer_StoresTheLateQos0Messages()
    {
        await SubscribeAndKillAsync(StandardResults);
        await using (ServerProcess stopped = await StartAsync())
        {
            using TcpClient client = await ResumeAsync();
            await GrantAsync(client.GetStream());
            await stopped.TerminateAsync();
            Assert.That(await ReadPacketAsync(client.GetStream()), Is.EqualTo((byte[])[0xC0, 0]), "PINGREQ");
            await client.GetStream().WriteAsync(Burst);
            await stopped.WaitForExitAsync();
        }

        await using ServerProcess server = await StartAsync();
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(200));
    }

    [Test]
    public async Task Restart_WithABusyBacklogBeforeTheRenewal_ReportsNoError()
    {
        await SubscribeAndKillAsync(StandardResults);
        await using ServerProcess server = await StartAsync();
        JsonElement status = default;

        // No renewal is granted, so only a busy backlog leads to this status. If a pause lets the renewal start, the next connection gets the bursts.
        await Eventually.HoldsAsync(IsConnectedBeforeRenewalAsync, Eventually.MaxWait, () => server.Output);

        Assert.That(status.TryGetProperty("error", out _), Is.False, server.Output);

        async Task<bool> IsConnectedBeforeRenewalAsync()
        {
            using TcpClient client = await ResumeAsync();
            do
            {
                await client.GetStream().WriteAsync(Burst);
                status = await Subscriber.StatusAsync(server);
            }
            while (!status.GetProperty("connected").GetBoolean() && client.Available == 0);
            return status.GetProperty("connected").GetBoolean();
        }
    }

    [Test]
    public async Task Restart_OnAnEarlyAedes_StoresTheRetainedBacklogWithTheSetting_AndElseNamesIt([Values] bool isSet)
    {
        await SubscribeAndKillAsync(StandardResults);
        await using ServerProcess server = await StartAsync(isSet ? ["--mqtt-aedes"] : ["--mqtt-topics", "added/#"]);

        using TcpClient client = await ResumeAsync(Message(7, isRetained: true)); // which the added filter cannot replay
        await (isSet ? Task.CompletedTask : GrantAsync(client.GetStream()));

        await Subscriber.UntilHandledAsync(server, 1);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(isSet ? 7 : 0));
        await server.TerminateAsync();
        await server.WaitForExitAsync();
        Assert.That(server.Output.Contains("which needs --mqtt-aedes", StringComparison.Ordinal), Is.EqualTo(!isSet));
    }

    [TestCase("1000", 1)]
    [TestCase(NoLimit, 0)]
    public async Task Restart_WithTheRestOfAReplay_ReportsThatItMayHaveFilledALimitedQueue(string queueLimit, int reports)
    {
        await SubscribeAndKillAsync(StandardResults);
        await using ServerProcess server = await StartWithLimitAsync(queueLimit);
        using TcpClient client = await ResumeAsync([.. Message(1, isRetained: true), .. Message(2, isRetained: true)]);
        await (queueLimit == NoLimit ? Task.CompletedTask : RefuseMarkerAsync(client.GetStream()));

        await Subscriber.UntilHandledAsync(server, 2);
        Assert.That(await Subscriber.LargeReplaysAsync(server), Is.EqualTo(reports));
    }

    [Test]
    public async Task Crash_DuringAReplay_StoresTheBacklogAndNoneOfTheReplay()
    {
        const int retained = 200;
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await broker.RetainAsync(retained);

        // The first connection gets through to the broker, but not back, so nothing is acknowledged.
        await using (ServerProcess first = await StartAsync())
        {
            using TcpClient client = await AcceptAsync();
            using var upstream = new TcpClient("127.0.0.1", broker.Port);
            for (int exchange = 0; exchange < 3; exchange++) // CONNECT, and the two of the probe
            {
                await upstream.GetStream().WriteAsync(await ReadPacketAsync(client.GetStream()));
                await client.GetStream().WriteAsync(await ReadPacketAsync(upstream.GetStream()));
            }

            await upstream.GetStream().WriteAsync(await ReadPacketAsync(client.GetStream()));
            Assert.That((await ReadPacketAsync(upstream.GetStream()))[0], Is.EqualTo(0x90), "SUBACK");
        }

        await broker.PublishAsync("m/a", Enumerable.Repeat("{\"n\":1}", 30), retains: true);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic], "--mqtt-protocol", "3.1.1");

        await Subscriber.UntilHandledAsync(server, (2 * retained) + 31); // the rest of the first replay, the backlog, and the second replay
        Assert.That(await Subscriber.NumberAsync(server, $"{CountAll} WHERE device = 'a'"), Is.EqualTo(30));
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(30));
    }

    private async Task SubscribeAndKillAsync(int probeResults)
    {
        ServerProcess server = await StartAsync();
        using TcpClient client = await AcceptAsync();
        await using (server) // before the connection ends, so that it opens no other
        {
            await client.GetStream().WriteAsync((byte[])[0x20, 2, 0, 0]);
            await AnswerProbeAsync(client.GetStream(), probeResults);
            await GrantAsync(client.GetStream());
            await client.GetStream().WriteAsync(Message(9, isRetained: true));
            await ReadPacketAsync(client.GetStream()); // PUBACK
            await Subscriber.UntilConnectedAsync(server);
        }
    }

    // It refuses the guard.
    private async Task<TcpClient> AcceptAsync()
    {
        TcpClient client = await _listener.AcceptTcpClientAsync();
        byte[] connect = new byte[byte.MaxValue];
        if (!IsOfGuard(connect.AsSpan(0, await client.Client.ReceiveAsync(connect, SocketFlags.Peek))))
        {
            return client;
        }

        using (client)
        {
            await ReadPacketAsync(client.GetStream());
            await client.GetStream().WriteAsync(Refusal);
        }

        return await AcceptAsync();
    }

    private async Task LoseResponseAsync()
    {
        using TcpClient client = await AcceptAsync();
        await ReadPacketAsync(client.GetStream());
    }

    private async Task RefuseMarkerAsync(NetworkStream session)
    {
        await AnswerPingAsync(session);
        await LoseResponseAsync();
        await AnswerPingAsync(session);
        await AnswerPingAsync(session);
    }

    // Answers the next CONNECT with a session that is present.
    private async Task<TcpClient> ResumeAsync(params byte[] backlog)
    {
        TcpClient client = await AcceptAsync();
        await ReadPacketAsync(client.GetStream());
        await client.GetStream().WriteAsync((byte[])[0x20, 2, 1, 0, .. backlog]);
        return client;
    }

    private Task<ServerProcess> StartAsync(params string[] options) => StartWithLimitAsync(NoLimit, options);

    private Task<ServerProcess> StartWithLimitAsync(string limit, params string[] options) => ServerProcess.StartAsync(
        _directory["data"],
        ["--mqtt-broker", $"mqtt://{_listener.LocalEndpoint}", "--mqtt-topics", Topic, "--mqtt-protocol=3.1.1", "--mqtt-queue-limit", limit, .. options]);
}
