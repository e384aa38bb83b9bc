using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Mqtt;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>What becomes of the messages of devices, through a real broker.</summary>
public sealed class MqttPayloadTests : MqttFixture
{
    private static readonly (string Topic, string Payload, string[] Rows)[] Messages =
    [
        ("zigbee2mqtt/Hall lamp", """{"state":"ON","brightness":254,"color":{"x":0.4},"power_on_behavior":"previous","update":null}""",
            ["""zigbee2mqtt,device=Hall lamp brightness=254,color_x=0.4,power_on_behavior="previous",state="ON" now"""]),
        ("zigbee2mqtt/door", """{"contact":true,"last_seen":null,"room":"hall"}""", ["""zigbee2mqtt,device=door contact=true,room="hall" now"""]),
        ("zigbee2mqtt/door", """{"contact":false,"last_seen":"2023-11-14T22:13:20.5Z","room":"hall"}""",
            ["""zigbee2mqtt,device=door contact=false,room="hall" 1700000000500"""]),
        ("zigbee2mqtt/door", """{"device":"door","battery":90}""", ["zigbee2mqtt,device=door battery=90 now"]),
        ("zigbee2mqtt/door", """{"device":"other","battery":91,"big":1e999}""", ["zigbee2mqtt,device=door battery=91 now"]),
        ("tele/plug/SENSOR", """{"Time":"2023-11-14T23:13:20","ENERGY":{"Power":12,"Total":1.250}}""",
            ["""tele,device=plug energy_power=12,energy_total=1.25,time_text="2023-11-14T23:13:20" now"""]),
        ("tele/zoned/SENSOR", """{"Time":"2023-11-14T23:13:20","ENERGY":{"Power":13}}""", ["zoned energy_power=13 1700000000000"]),
        ("tele/zoned/SENSOR", """{"Time":"1970-01-01T01:00:05","ENERGY":{"Power":14}}""",
            ["""zoned energy_power=14,time_text="1970-01-01T01:00:05" now"""]),
        ("shelly/pump/status/switch:0", """{"id":0,"source":"timer","output":true,"aenergy":{"by_minute":[1],"minute_ts":1700000000}}""",
            ["shelly,device=pump,topic=switch:0 aenergy_by_minute_0=1,aenergy_minute_ts=1700000000,id=0,output=true,source=\"timer\" now"]),
        ("home/attic/temperature", "21.5", ["home,room=attic temperature=21.5 now"]),
        ("home/attic/window", "open", ["""home,room=attic window="open" now"""]),
        ("home/attic/note", "\"a b=1\"", ["""home,room=attic note="a b=1" now"""]),
        ("home/attic/last_seen", "1700000000", ["home,room=attic last_seen=1700000000 now"]),
        ("home/attic/power", """{"value":7,"unit":"W","ts":1700000000}""", ["""home,room=attic power=7,power_unit="W" 1700000000000"""]),
        ("home/attic/power", """{"value":8,"unit":"W","ts":1700000000001}""", ["""home,room=attic power=8,power_unit="W" 1700000000001"""]),
        ("home/attic/level", "\uFEFF 5\r\n", ["home,room=attic level=5 now"]),
        ("any/probe", """{"Serial":"28E5","t":nan,"note":"nan, inf"}""", ["""probe note="nan, inf",serial="28E5" now"""]),
        ("any/radio", """{"dev_addr":"26011234","code":"1e10","power":"1e+3"}""", ["""radio code="1e10",dev_addr="26011234",power=1000 now"""]),
        ("any/text", "[INFO] started", ["""text value="[INFO] started" now"""]),
        ("any/text", "temp=21.5 hum=40", ["""text value="temp=21.5 hum=40" now"""]),
        ("state/a", "Error code=5", ["""state,topic=a value="Error code=5" now"""]),
        ("any/twice", """{"ts":1700000000,"v":1}""", ["twice v=1 1700000000000"]),
        ("any/twice", """{"ts":1700000000,"v":2}""", ["twice v=2 1700000000000"]),
        ("any/twice", """{"ts":1700000000,"v":2}""", []),
        ("bell", """{"ts":1700000000,"id":7}""", ["bell,id=7 received=true 1700000000000"]),
        ("total/a", """{"ts":1700000000,"kwh":1}""", []),
        ("total/a", """{"ts":1700000000,"kwh":2}""", ["total,topic=a kwh=2 1700000000000"]),
        ("any/batch", """[{"sensor":"a","v":1,"ts":1700000000},{"sensor":"b","v":2,"ts":1700000000}]""",
            ["""batch sensor="a",v=1 1700000000000""", """batch sensor="b",v=2 1700000000000"""]),
        ("any/site", """{"ts":1700000000,"meters":[{"name":"a","kwh":1},{"name":"b","kwh":2}]}""",
            ["""site kwh=1,name="a" 1700000000000""", """site kwh=2,name="b" 1700000000000"""]),
        ("any/lora", """{"ts":1700000000,"v":1,"rx_metadata":[{"gateway":"a"},{"gateway":"b"}]}""",
            ["""lora rx_metadata_0_gateway="a",rx_metadata_1_gateway="b",v=1 1700000000000"""]),
        ("lines/a", "# CONTEXT-DATABASE: other\ncpu,host=x load=1i 1700000000\r\ncpu,site=own load=2i\nlog text=\"a 1\nb\" 1700000000000",
            ["cpu,host=x,site=a load=1 1700000000000", "cpu,site=own load=2 now", """log,site=a text="a 1\nb" 1700000000000"""]),
    ];

    [Test]
    public async Task Subscribe_PayloadsOfDevices_BecomeOneRowEach([Values("5", "3.1.1")] string protocol)
    {
        string[] topics =
        [
            "zigbee2mqtt/{device}?db=home", "tele/zoned/SENSOR?db=home&measurement=zoned&timezone=Europe/Berlin", "tele/{device}/SENSOR?db=home",
            "shelly/{device}/status/+?db=home", "home/{room}/{field}?db=home", "any/{measurement}?db=home", "lines/{site}?db=home",
            "state/+?db=home&payload=value", "total/+?db=home&duplicates=overwrite", "bell?db=home&columns=id:tag",
        ];
        await using Broker broker = await StartBrokerAsync();
        await using RunningServer server = await SubscribeAsync(broker.Url, topics, "--mqtt-protocol", protocol);

        foreach ((string topic, string payload, _) in Messages)
        {
            await broker.PublishAsync(topic, System.Text.Encoding.UTF8.GetBytes(payload));
        }

        await Subscriber.UntilHandledAsync(server, Messages.Length);
        Assert.That(await Subscriber.RowsAsync(server), Is.EquivalentTo(Messages.SelectMany(message => message.Rows)), server.Output);
        Assert.That(await Subscriber.SumAsync(server, "skippedMembers"), Is.EqualTo(2));
        Assert.That(await Subscriber.SumAsync(server, "replacedTimes"), Is.EqualTo(2));
        Assert.That(await Subscriber.SumAsync(server, "invalid"), Is.Zero);
        Assert.That(server.Output, Does.Contain("add ?timezone=ZONE to the pattern"));
    }

    [Test]
    public async Task Subscribe_TableOfAnHttpPost_KeepsItsRoles_AndTheReverse()
    {
        await using Broker broker = await StartBrokerAsync();
        await using RunningServer server = await SubscribeAsync(broker.Url, ["{measurement}/json?db=home"]);

        await PostAsync("posted", """{"sensor":"a","v":1}""");
        await broker.PublishAsync("posted/json", ["""{"sensor":"b","v":2}"""]);
        await broker.PublishAsync("published/json", ["""{"sensor":"c","v":3}"""]);
        await Subscriber.UntilHandledAsync(server, 2);
        await PostAsync("published", """{"sensor":"d","v":4}""");

        string[] expected = ["posted,sensor=a v=1 now", "posted,sensor=b v=2 now", "published sensor=\"c\",v=3 now", "published sensor=\"d\",v=4 now"];
        Assert.That(await Subscriber.RowsAsync(server), Is.EqualTo(expected));

        async Task PostAsync(string measurement, string json)
        {
            using var body = new StringContent(json);
            (await server.Client.PostAsync($"/api/v1/import/table?db=home&measurement={measurement}", body)).EnsureSuccessStatusCode();
        }
    }

    [Test]
    public async Task Subscribe_InvalidOversizedAndRetainedMessages_AreCounted_AndStopNoOther([Values("5", "3.1.1")] string protocol)
    {
        const int Count = 5000;
        string[] invalid = ["{\"n\":", "m n=\"open", "[1,{]", "m n=1x", "m n=1 99999999999999999999", "{\"n\":\"\\ud800\"}", "m n=1\\", "{\"n\":nan"];
        await using Broker broker = await StartBrokerAsync();
        await broker.PublishAsync("m/old", "{\"n\":1}"u8.ToArray(), "-r");
        Task<RunningServer> RestartAsync() => SubscribeAsync(
            broker.Url, ["m/{device}?db=home"], "--mqtt-protocol", protocol, "--write-max-line-protocol-bytes", "64KiB");
        await using (RunningServer server = await RestartAsync())
        {
            await broker.PublishAsync("m/a", [0xFF, 0xFE, 1]);
            await broker.PublishAsync("m/a", System.Text.Encoding.UTF8.GetBytes(new string('1', (1 << 20) + 1)));
            await broker.PublishAsync("m/a", Subscriber.Readings(0, Count).SelectMany((valid, i) => new[] { invalid[i % invalid.Length], valid }));
            await broker.PublishAsync("m/live", "{\"n\":1}"u8.ToArray(), "-r");
            await Subscriber.UntilNumberAsync(server, "SELECT count(n) FROM m WHERE device = 'live'", 1);

            Assert.That(await Subscriber.SumAsync(server, "invalid") + await Subscriber.SumAsync(server, "rejectedLines"), Is.EqualTo(Count + 2));
            Assert.That(await Subscriber.SumAsync(server, "retained"), Is.EqualTo(protocol == "5" ? 0 : 1));
            Assert.That(server.Output, Does.Contain("the limit is 1048576"));
        }

        await using RunningServer restarted = await RestartAsync();
        await broker.PublishAsync("m/last", ["{\"n\":1}"]);
        await Subscriber.UntilNumberAsync(restarted, "SELECT count(n) FROM m WHERE device = 'last'", 1);
        Assert.That(await Subscriber.NumberAsync(restarted, "SELECT count(n) FROM m"), Is.EqualTo(Count + 2));
        JsonElement pattern = (await Subscriber.StatusAsync(restarted)).GetProperty("patterns")[0];
        Assert.That(pattern.GetProperty("lastMessage").GetProperty("result").ToString(), Does.StartWith("m,device=last n=1 1"));
    }

    [Test]
    public async Task Subscribe_AHugeMessage_IsCounted_AndStopsNoOther([Values("5", "3.1.1")] string protocol)
    {
        await using Broker broker = await StartBrokerAsync();
        await using (RunningServer server = await SubscribeAsync(broker.Url, [Topic], "--mqtt-protocol", protocol))
        {
            await broker.PublishAsync("m/camera", new byte[40 << 20]);
            await broker.PublishAsync("m/a", Subscriber.Readings(0, 100));

            await Subscriber.UntilNumberAsync(server, CountAll, 100);
            JsonElement error = (await Subscriber.StatusAsync(server)).GetProperty("patterns")[0].GetProperty("lastError");
            Assert.That($"{error.GetProperty("topic")} {error.GetProperty("result")}", Does.StartWith("m/camera Skipped a message: it is too large"));
        }

        await using RunningServer restarted = await SubscribeAsync(broker.Url, [Topic], "--mqtt-protocol", protocol);
        await broker.PublishAsync("m/a", Subscriber.Readings(100, 1));
        await Subscriber.UntilNumberAsync(restarted, CountAll, 101);
        Assert.That(await Subscriber.SumAsync(restarted, "invalid"), Is.Zero, "it was acknowledged");
    }

    [Test]
    public async Task Subscribe_AfterAZoneIsAdded_UsesTheTimeThatWasKeptAsAField()
    {
        await using Broker broker = await StartBrokerAsync();
        await using (RunningServer server = await SubscribeAsync(broker.Url, [Topic]))
        {
            await broker.PublishAsync("m/a", ["""{"last_seen":"2023-11-14T22:13:20","n":1}"""]);
            await Subscriber.UntilHandledAsync(server, 1);
        }

        await using RunningServer zoned = await SubscribeAsync(broker.Url, [$"{Topic}&timezone=UTC"]);
        await broker.PublishAsync("m/a", ["""{"last_seen":"2023-11-14T22:13:20","n":2}"""]);
        await Subscriber.UntilHandledAsync(zoned, 1);

        Assert.That(
            await Subscriber.RowsAsync(zoned), Is.EqualTo(["""m,device=a last_seen_text="2023-11-14T22:13:20",n=1 now""", "m,device=a n=2 1700000000000"]));
    }

    [Test]
    public async Task Subscribe_WithAnIgnoredPattern_StoresOnlyTheOtherTopics([Values] bool isFirst)
    {
        string[] topics = ["zigbee2mqtt/#?db=home", "zigbee2mqtt/bridge/#?ignore=true"];
        await using Broker broker = await StartBrokerAsync();
        await using RunningServer server = await SubscribeAsync(broker.Url, isFirst ? [topics[1], topics[0]] : topics);

        await broker.PublishAsync("zigbee2mqtt/bridge/logging", ["""{"level":"info"}""", "{invalid"]);
        await broker.PublishAsync("zigbee2mqtt/hall/lamp", ["""{"brightness":3}"""]);
        await Subscriber.UntilHandledAsync(server, 3);

        Assert.That(await Subscriber.RowsAsync(server), Is.EqualTo(["zigbee2mqtt,topic=hall/lamp brightness=3 now"]));
        Assert.That(server.Output, Does.Not.Contain("Skipped"));
    }

    [Test]
    public async Task Subscribe_EachSourceOfTheGuide_StoresItsMessage()
    {
        Dictionary<string, (string Topic, string Payload, string Row)> sources = new()
        {
            ["Zigbee2MQTT"] = ("zigbee2mqtt/hall/lamp", """{"brightness":3}""", "zigbee2mqtt,topic=hall/lamp brightness=3 now"),
            ["Tasmota"] = ("tele/plug/SENSOR", """{"Time":"2023-11-14T23:13:20","ENERGY":{"Power":12}}""", "tele,device=plug energy_power=12 1700000000000"),
            ["Shelly Gen2"] = ("pump/events/rpc", """{"method":"NotifyStatus","params":{"ts":1700000000.25,"switch:0":{"apower":8.5}}}""",
                """shelly,device=pump method="NotifyStatus",params_switch_0_apower=8.5 1700000000250"""),
            ["rtl_433"] = ("rtl_433/pi/events", """{"time":"2023-11-14 23:13:20","model":"Nexus-TH","id":7,"channel":1,"temperature_C":4.5}""",
                "rtl_433,channel=1,host=pi,id=7,model=Nexus-TH temperature_c=4.5 1700000000000"),
            ["The Things Stack"] = ("v3/farm@ttn/devices/soil/up",
                """{"received_at":"2023-11-14T22:13:20.5Z","uplink_message":{"decoded_payload":{"moisture":31}}}""",
                "uplink,application=farm@ttn,device=soil uplink_message_decoded_payload_moisture=31 1700000000500"),
        };
        string guide = await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "docs", "using", "mqtt.md"));
        string[][] rows = [.. guide.Split("| Source | Flags |\n")[1].Split("\n\n")[0].Split('\n').Skip(1).Select(row => row.Split('|'))];
        Assert.That(rows.Select(row => row[1].Trim()), Is.EquivalentTo(sources.Keys));
        await using Broker broker = await StartBrokerAsync();

        foreach (string[] row in rows)
        {
            // The first pattern gets the database that the test reads.
            string[] flags = [.. row[2].Split('`')[1].Split(' ').Select(word => word.Trim('\''))];
            flags[1] += flags[1].Contains('?', StringComparison.Ordinal) ? "&db=home" : "?db=home";
            await using RunningServer server =
                await Subscriber.ConnectedAsync(RunningServer.StartInAsync(Files[row[1].Trim()], ["--mqtt-broker", broker.Url, .. flags]));
            (string topic, string payload, string stored) = sources[row[1].Trim()];
            await broker.PublishAsync(topic, [payload]);
            await Subscriber.UntilHandledAsync(server, 1);

            Assert.That(await Subscriber.RowsAsync(server), Is.EqualTo([stored]));
            Assert.That(server.Output, Does.Not.Match("(?m)^MQTT: "), "a warning");
        }
    }
}
