using System.Net;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>A session's backlog is stored, and replays of retained messages are not.</summary>
public sealed class MqttBacklogTests
{
    private const string Topic = "m/{device}?db=home";
    private const string Narrow = "m/a/{device}?db=home";
    private const string Widened = "m/{room}/{device}?db=home";
    private const string CountAll = "SELECT count(n) FROM m";

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Restart_WithAnAddedPatternOnAedes_StoresTheRetainedBacklogButNoReplay()
    {
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path);
        await SubscribeAndStopAsync(broker, Topic, "3.1.1");
        await broker.PublishAsync("m/a", Enumerable.Repeat("{\"n\":1}", 1500), retains: true);
        await broker.PublishAsync("added/a", ["{\"n\":1}"], retains: true);
        await using ServerProcess server =
            await Subscriber.StartAsync(_directory["data"], broker, [Topic, "added/{device}?db=home&measurement=m"], "--mqtt-protocol", "3.1.1");

        await AssertStoresAsync(server, broker, "m/last", rows: 1500);
    }

    [Test]
    public async Task Restart_WhileAedesStallsInARetainedBacklog_StoresAllOfItButNoReplay()
    {
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path, backlogStallSeconds: 14);
        await SubscribeAndStopAsync(broker, Narrow, "3.1.1");
        await broker.PublishAsync("m/a/one", Enumerable.Repeat("{\"n\":1}", 8), retains: true);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Widened], "--mqtt-protocol", "3.1.1");

        await AssertStoresAsync(server, broker, "m/a/last", rows: 8);
    }

    [Test]
    public async Task Restart_WithAWidenedPatternOnMosquitto_SubscribesAtOnceAndKeepsTheBacklog([Values("5", "3.1.1")] string protocol)
    {
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await broker.PublishAsync("m/a/old", ["{\"n\":1}"], retains: true);
        await SubscribeAndStopAsync(broker, Narrow, protocol);
        await broker.PublishAsync("m/a/busy", Enumerable.Repeat("{\"n\":1}", 3000));

        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Widened], "--mqtt-protocol", protocol);
        await Subscriber.UntilAsync(server, status => !status.TryGetProperty("error", out _));
        await broker.PublishAsync("m/a/busy", ["{\"n\":1}"]);
        await broker.PublishAsync("m/b/new", ["{\"n\":1}"]);

        await Subscriber.UntilNumberAsync(server, $"{CountAll} WHERE room = 'b'", 1);
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(3002));
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("unmatched").GetInt64(), Is.Zero, "the answer to the probe");
        Assert.That(await Subscriber.ReplaceFiltersAsync(server), Is.EqualTo(HttpStatusCode.Conflict));
    }

    [Test]
    public async Task Restart_WithAWidenedPatternOnAnUnknownBroker_KeepsTheOldFilterUntilConfirmed([Values("5", "3.1.1")] string protocol)
    {
        await File.WriteAllTextAsync(_directory["acl"], "topic readwrite m/#\n"); // which hides $SYS
        await using Broker broker = await Broker.StartAsync(_directory.Path, $"acl_file {_directory["acl"]}");
        await SubscribeAndStopAsync(broker, Narrow, protocol);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Widened], "--mqtt-protocol", protocol);

        await Subscriber.UntilFailsAsync(server, "the server keeps m/a/+ instead of m/+/+");
        await broker.PublishAsync("m/b/early", ["{\"n\":100}"]);
        await broker.PublishAsync("m/a/one", ["{\"n\":1}"], retains: true);
        await Subscriber.UntilNumberAsync(server, CountAll, 1);
        Assert.That(await Subscriber.ReplaceFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));
        await broker.PublishAsync("m/a/one", ["{\"n\":2}"]);
        await broker.PublishAsync("m/b/new", ["{\"n\":4}"]);

        await Subscriber.UntilNumberAsync(server, $"{CountAll} WHERE device = 'new'", 1);
        Assert.That(await Subscriber.NumberAsync(server, "SELECT sum(n) FROM m"), Is.EqualTo(7));
        Assert.That((await Subscriber.StatusAsync(server)).TryGetProperty("error", out _), Is.False);
    }

    [Test]
    public async Task Restart_OnAedes_StoresEachMessageOfTheBacklogOnce([Values] bool permitsOnlyItsFilter)
    {
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path, isStrict: permitsOnlyItsFilter);
        await SubscribeAndStopAsync(broker, Topic, "3.1.1");
        await broker.PublishAsync("m/b", Enumerable.Repeat("{\"n\":1}", 5));
        await broker.PublishAsync("m/a", Enumerable.Repeat("{\"n\":1}", 10), retains: true);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic], "--mqtt-protocol", "3.1.1");

        await AssertStoresAsync(server, broker, "m/last", rows: 15);
    }

    [Test]
    public async Task Renewal_OfAResumedSessionOnAedes_IsRefused_SinceItsReplayWouldEndTheConnection()
    {
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path);
        await SubscribeAndStopAsync(broker, Topic, "3.1.1");
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic], "--mqtt-protocol", "3.1.1");
        await broker.PublishAsync("m/a", ["{\"n\":1}"], retains: true);
        await Subscriber.UntilNumberAsync(server, CountAll, 1);

        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.Conflict));

        await AssertStoresAsync(server, broker, "m/last", rows: 1);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.Zero);
    }

    [Test]
    public async Task Restart_AfterAPatternForWhichAedesDisconnects_GetsTheBacklog()
    {
        string[] options = ["--mqtt-protocol", "3.1.1"];
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path, isStrict: true);
        await SubscribeAndStopAsync(broker, Topic, "3.1.1");
        await using (ServerProcess mistaken = await ServerProcess.StartAsync(
            _directory["data"], ["--mqtt-broker", broker.Url, "--mqtt-topics", Topic, "--mqtt-topics", "no/{device}", .. options]))
        {
            await Subscriber.UntilFailsAsync(mistaken, "check the permission for m/+, no/+"); // the second attempt, which renews both
        }

        await broker.PublishAsync("m/a", Enumerable.Repeat("{\"n\":1}", 10), retains: true);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic], options);

        await AssertStoresAsync(server, broker, "m/last", rows: 10);
    }

    [Test]
    public async Task Restart_WhileAedesDelaysTheReplay_StoresTheOnlyBacklogOfEachTopic()
    {
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path, backlogStallSeconds: 1, replayDelaySeconds: 600);
        await SubscribeAndStopAsync(broker, Narrow, "3.1.1");
        for (int device = 0; device < 4; device++)
        {
            await broker.PublishAsync($"m/a/d{device}", ["{\"n\":1}"], retains: true);
        }

        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Widened], "--mqtt-protocol", "3.1.1");

        await AssertStoresAsync(server, broker, "m/a/last", rows: 4);
    }

    [Test]
    public async Task Start_WithTheClientIdOfALostState_StoresTheRetainedBacklogOfAedes()
    {
        string[] options = ["--mqtt-protocol", "3.1.1", "--mqtt-client-id", "earlier"];
        await using Broker broker = await Broker.StartAedesAsync(_directory.Path, backlogStallSeconds: 1);
        await (await Subscriber.StartAsync(_directory["lost"], broker, [Topic], options)).DisposeAsync();
        await broker.PublishAsync("m/a", Subscriber.Readings(0, 50), retains: true);

        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic], options);

        await AssertStoresAsync(server, broker, "m/last", rows: 50);
        Assert.That(server.Output, Does.Contain("The filters of the session are unknown"));
    }

    [Test]
    public async Task Restarts_OnAnUnknownBroker_AddNoRowFromRetainedMessages()
    {
        await File.WriteAllTextAsync(_directory["acl"], "topic readwrite m/#\n");
        await using Broker broker = await Broker.StartAsync(_directory.Path, $"acl_file {_directory["acl"]}");
        await broker.PublishAsync("m/a/renewed", ["{\"n\":1}"], retains: true);
        await SubscribeAndStopAsync(broker, Narrow, "3.1.1");
        await broker.PublishAsync("m/b/queued", ["{\"n\":1}"], retains: true);
        await broker.PublishAsync("m/b/unqueued", ["{\"n\":1}"], qos: 0, retains: true);

        // With an unlimited queue, the kept filter is renewed too.
        await using ServerProcess server = await Subscriber.StartAsync(
            _directory["data"], broker, [Narrow, "m/b/{device}?db=home"], "--mqtt-protocol", "3.1.1", "--mqtt-queue-limit=unlimited");

        await Subscriber.UntilHandledAsync(server, 3);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.EqualTo(3));
        Assert.That(await server.Client.GetStringAsync("/api/v1/label/__name__/values"), Does.Contain("\"data\":[]"));
    }

    [Test]
    public async Task Restart_OfACopyOfTheDirectory_CausesAReplayOnlyIfTheOriginalHasChangedTheFilters()
    {
        const int topics = 60;
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await broker.RetainAsync(topics);
        int warnings = 0;

        Assert.That(await CountReplaysAsync("data"), Is.EqualTo(topics));
        Assert.That(await CountReplaysAsync("data"), Is.Zero);
        TemporaryDirectory.Copy(_directory["data"], _directory["copy"]);
        Assert.That(await CountReplaysAsync("copy"), Is.Zero);
        await SubscribeAndStopAsync(broker, "other/{device}", "3.1.1");
        Assert.That(await CountReplaysAsync("copy"), Is.EqualTo(topics));
        Assert.That(await CountReplaysAsync("copy"), Is.Zero);
        Assert.That(warnings, Is.EqualTo(1), "The original may have changed the patterns.");

        async Task<long> CountReplaysAsync(string name)
        {
            await using ServerProcess server = await Subscriber.StartAsync(_directory[name], broker, [Topic], "--mqtt-protocol", "3.1.1");
            await Subscriber.UntilAsync(server, status => !status.TryGetProperty("error", out _));
            string marker = $"{Guid.NewGuid()}";
            await broker.PublishAsync($"m/{marker}", ["{\"n\":1}"]); // which follows any replay
            await Subscriber.UntilNumberAsync(server, $"{CountAll} WHERE device = '{marker}'", 1);
            long replays = await Subscriber.SumAsync(server, "retained");
            await server.TerminateAsync();
            await server.WaitForExitAsync();
            warnings += server.Output.Contains("The filters of the session are unknown", StringComparison.Ordinal) ? 1 : 0;
            return replays;
        }
    }

    // A last message shows that nothing else follows the expected rows.
    private static async Task AssertStoresAsync(ServerProcess server, Broker broker, string lastTopic, int rows)
    {
        await Subscriber.UntilNumberAsync(server, CountAll, rows);
        await Subscriber.UntilAsync(server, status => status.GetProperty("connected").GetBoolean() && !status.TryGetProperty("error", out _));
        await broker.PublishAsync(lastTopic, ["{\"n\":1}"]);
        await Subscriber.UntilNumberAsync(server, $"{CountAll} WHERE device = 'last'", 1);
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(rows + 1));
    }

    private async Task SubscribeAndStopAsync(Broker broker, string topic, string protocol)
    {
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [topic], "--mqtt-protocol", protocol);
        await server.TerminateAsync();
        await server.WaitForExitAsync();
    }
}
