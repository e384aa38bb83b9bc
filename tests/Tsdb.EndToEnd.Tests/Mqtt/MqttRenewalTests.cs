using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>What a renewal of the subscriptions repairs, and what its replay can cost.</summary>
public sealed class MqttRenewalTests
{
    private const string Narrow = "m/a/{device}?db=home";
    private const string Widened = "m/{room}/{device}?db=home";
    private const string Retained = "m/{device}?db=home";
    private const string AlwaysRenew = "--mqtt-always-renew";
    private const string SumAll = "SELECT sum(n) FROM m";

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [TestCase("5", 0)]
    [TestCase("3.1.1", 0)]
    [TestCase("3.1.1", 401, AlwaysRenew)]
    public async Task BrokerCrash_ThatUndoesAChangeOfPatterns_LeavesNoFilterMissingOrOverlapping(string protocol, int topics, params string[] options)
    {
        string[] arguments = ["--mqtt-protocol", protocol, .. options];
        await using Broker broker = await Broker.StartAsync(
            _directory.Path, $"persistence true\npersistence_location {_directory.Path}/\nallow_duplicate_messages true");
        await broker.RetainAsync(topics);
        await RunAsync(broker, [Retained, Narrow], arguments);
        await broker.SaveAsync();
        await RunAsync(broker, [Retained, Widened], arguments);
        await broker.RestartAsync();

        await using ServerProcess server = await StartAsync(broker, [Retained, Widened], arguments);
        await broker.PublishAsync("m/b/new", ["{\"n\":10}"]);
        await broker.PublishAsync("m/a/old", ["{\"n\":1}"]);
        await broker.PublishAsync("m/last", ["{\"n\":100}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 100);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(111));
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("sessionsLost").GetInt64(), Is.Zero, "The broker has the earlier session.");
    }

    [TestCase(Narrow, Widened)]
    [TestCase(Widened, Narrow)]
    [TestCase(Narrow, "m/#?db=home")]
    public async Task Start_WithAStateFromBeforeAChangeOfPatterns_RemovesTheLaterFilter(string earlier, string later)
    {
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await RunAsync(broker, [earlier]);
        TemporaryDirectory.Copy(_directory["data"], _directory["copy"]);
        await RunAsync(broker, [later]);
        await broker.PublishAsync("m/a/queued", Enumerable.Repeat("{\"n\":10}", 5));

        await using ServerProcess server = await Subscriber.StartAsync(_directory["copy"], broker, [earlier]);
        await Eventually.HoldsAsync(() => Task.FromResult(server.Output.Split("Connected to the MQTT").Length > 2), Eventually.MaxWait, () => server.Output);
        await broker.PublishAsync("m/a/old", ["{\"n\":1}"]);
        await broker.PublishAsync("m/a/last", ["{\"n\":100}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 151);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(151));
        Assert.That(server.Output, Does.Contain("The session has a filter of other patterns"));
    }

    [Test]
    public async Task Restart_WithAPatternThatWasReplacedBefore_ReceivesIt()
    {
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await RunAsync(broker, [Narrow]);
        await RunAsync(broker, [Widened]);
        await RunAsync(broker, [Narrow]);

        await using ServerProcess server = await StartAsync(broker, [Narrow, Retained]);
        await broker.PublishAsync("m/b/unwanted", ["{\"n\":10}"]);
        await broker.PublishAsync("m/a/old", ["{\"n\":1}"]);
        await broker.PublishAsync("m/last", ["{\"n\":100}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 100);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(101));
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("unmatched").GetInt64(), Is.Zero);
    }

    [TestCase(900, 0)]
    [TestCase(1500, 1)]
    [TestCase(1500, 0, AlwaysRenew)]
    public async Task Restart_WithAnAddedPattern_ReportsAReplayThatFillsTheDefaultQueue(int topics, int reports, params string[] options)
    {
        string[] arguments = ["--mqtt-protocol", "3.1.1", .. options];
        await using Broker broker = await Broker.StartAsync(_directory.Path, "max_queued_messages 1000");
        await broker.RetainAsync(topics);
        await RunAsync(broker, [Narrow], arguments);

        await using ServerProcess server = await StartAsync(broker, [Narrow, Retained], arguments);

        await Subscriber.UntilHandledAsync(server, Math.Min(topics, 1000));
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("largeReplays").GetInt64(), Is.EqualTo(reports));
        Assert.That(broker.Output.Contains("messages are being dropped", StringComparison.Ordinal), Is.EqualTo(topics > 1000), broker.Output);
    }

    // Returns once all subscriptions are made.
    private async Task<ServerProcess> StartAsync(Broker broker, string[] topics, params string[] arguments)
    {
        ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, topics, arguments);
        await Subscriber.UntilAsync(server, status => !status.TryGetProperty("error", out _) && status.GetProperty("queuedBytes").GetInt64() == 0);
        return server;
    }

    private async Task RunAsync(Broker broker, string[] topics, params string[] arguments)
    {
        await using ServerProcess server = await StartAsync(broker, topics, arguments);
        await server.TerminateAsync();
        await server.WaitForExitAsync();
    }
}
