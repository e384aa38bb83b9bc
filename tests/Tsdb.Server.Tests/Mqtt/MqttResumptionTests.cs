using System.Net;
using System.Text.RegularExpressions;
using MQTTnet;
using MQTTnet.Formatter;
using MQTTnet.Protocol;
using Tsdb.Testing.Mqtt;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>The session at Mosquitto, through restarts and changes of patterns.</summary>
public sealed class MqttResumptionTests : MqttFixture
{
    private const string One = """{"n":1}""";

    [Test]
    public async Task Restarts_WithRetainedTopicsAndALimitedQueue_LoseAndInventNoMessage_OnOneConnectionEach([Values("5", "3.1.1")] string protocol)
    {
        const int Restarts = 3, Retained = 5000, PerStep = 400;
        await using Broker broker = await StartBrokerAsync("max_queued_messages 1000");
        using (IMqttClient publisher = await ConnectAsync(broker, "publisher"))
        {
            for (int i = 0; i < Retained; i++)
            {
                await publisher.PublishStringAsync($"m/d{i}", One, MqttQualityOfServiceLevel.AtLeastOnce, retain: true);
            }
        }

        for (int start = 0; start <= Restarts; start++)
        {
            await broker.PublishAsync("m/away", Enumerable.Repeat(One, start == 0 ? 0 : PerStep), retains: true);
            await using RunningServer server = await SubscribeAsync(broker.Url, [Topic], "--mqtt-protocol", protocol, "--mqtt-client-id", "historian");
            await Subscriber.UntilHandledAsync(server, start == 0 && protocol != "5" ? 1000 : 0);
            await broker.PublishAsync("m/live", Enumerable.Repeat(One, PerStep), retains: true);
            await AssertRowsAsync(server, broker, $"last{start}", (((2 * start) + 1) * PerStep) + start);
            Assert.That(await Subscriber.SumAsync(server, "retained"), start == 0 && protocol != "5" ? Is.Positive : Is.Zero);
        }

        Assert.That(Regex.Count(broker.Output, "New client connected .* as historian"), Is.EqualTo(Restarts + 1), broker.Output);
    }

    [Test]
    public async Task Restart_WithAWidenedPattern_SubscribesAtOnceAndKeepsTheBacklog([Values("5", "3.1.1")] string protocol)
    {
        await File.WriteAllTextAsync(Files["acl"], "topic readwrite m/#\n"); // which hides $SYS
        await using Broker broker = await StartBrokerAsync($"acl_file {Files["acl"]}");
        await broker.PublishAsync("m/old", [One], retains: true);
        await (await SubscribeAsync(broker.Url, ["m/busy?db=home"], "--mqtt-protocol", protocol)).DisposeAsync();
        await broker.PublishAsync("m/busy", Enumerable.Repeat(One, 3000));

        await using RunningServer server = await SubscribeAsync(broker.Url, [Topic], "--mqtt-protocol", protocol);
        await broker.PublishAsync("m/busy", [One]);

        await AssertRowsAsync(server, broker, "new", 3001);
        Assert.That((await Subscriber.StatusAsync(server)).TryGetProperty("error", out _), Is.False);
    }

    [Test]
    public async Task Subscribe_AfterAChangeOfTopicsAndALostSession_UnsubscribesAndReportsTheGap([Values("5", "3.1.1")] string protocol)
    {
        await using Broker broker = await StartBrokerAsync();
        await (await SubscribeAsync(broker.Url, ["old/#"], "--mqtt-protocol", protocol)).DisposeAsync();
        await using RunningServer server = await SubscribeAsync(broker.Url, [Topic], "--mqtt-protocol", protocol);
        await broker.PublishAsync("old/a", ["1"]);
        await AssertRowsAsync(server, broker, "first", 0);
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("unmatched").GetInt64(), Is.Zero);

        await broker.DisposeAsync();
        await Subscriber.UntilFailsAsync(server, "refused");
        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.Conflict));
        await broker.RestartAsync();
        await Subscriber.UntilConnectedAsync(server);

        await AssertRowsAsync(server, broker, "second", 1);
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(1));
    }

    [Test]
    public async Task Renewal_OfAFilterThatAnotherProgramHasRemoved_RestoresIt_AndStoresNoReplay()
    {
        string[] flags = ["--mqtt-protocol", "3.1.1", "--mqtt-client-id", "historian"];
        await using Broker broker = await StartBrokerAsync();
        await (await SubscribeAsync(broker.Url, [Topic], flags)).DisposeAsync();
        using (IMqttClient other = await ConnectAsync(broker, "historian"))
        {
            await other.UnsubscribeAsync("m/+");
        }

        await using RunningServer server = await SubscribeAsync(broker.Url, [Topic], flags);
        await broker.PublishAsync("m/missed", [One], retains: true);

        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));

        await AssertRowsAsync(server, broker, "last", 0);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.EqualTo(1));
    }

    [Test]
    public async Task Subscribe_OnABrokerWithOnlyQos0_IsUp([Values("5", "3.1.1")] string protocol)
    {
        await using Broker broker = await StartBrokerAsync("max_qos 0");
        await using RunningServer server = await SubscribeAsync(broker.Url, [Topic], "--mqtt-protocol", protocol);

        await broker.PublishAsync("m/a", [One], qos: 0);

        await Subscriber.UntilNumberAsync(server, CountAll, 1);
        Assert.That(await server.Client.GetStringAsync("/metrics"), Does.Match(@"\nmqtt_up(\{.*\})? 1"));
        Assert.That(server.Output, Does.Contain("grants only QoS 0 for m/+"));
    }

    private static async Task<IMqttClient> ConnectAsync(Broker broker, string clientId)
    {
        IMqttClient client = new MqttClientFactory().CreateMqttClient();
        MqttClientOptionsBuilder options = new MqttClientOptionsBuilder().WithTcpServer("127.0.0.1", broker.Port).WithClientId(clientId);
        await client.ConnectAsync(options.WithProtocolVersion(MqttProtocolVersion.V311).WithCleanSession(false).Build());
        return client;
    }

    // A last message, of another device, shows that nothing else follows the expected rows.
    private static async Task AssertRowsAsync(RunningServer server, Broker broker, string lastDevice, int rows)
    {
        await broker.PublishAsync($"m/{lastDevice}", [One]);
        await Subscriber.UntilNumberAsync(server, $"{CountAll} WHERE device = '{lastDevice}'", 1);
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(rows + 1));
    }
}
