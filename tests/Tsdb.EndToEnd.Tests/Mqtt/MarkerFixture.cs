using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Runs servers on one data directory, against a Mosquitto with retained messages behind a <see cref="MarkerRelay"/>.</summary>
public abstract class MarkerFixture
{
    protected const string Retained = "m/{device}?db=home";
    protected const string Other = "m/a/{device}?db=home";
    protected const string Third = "m/b/{device}?db=home";
    protected const string Limited = "--mqtt-queue-limit=auto";
    protected const string Unlimited = "--mqtt-queue-limit=unlimited";
    protected const string Site = "--mqtt-client-id=site";
    protected const string SumAll = "SELECT sum(n) FROM m";
    protected const string Version311 = "3.1.1";
    protected const int Topics = 30;

    /// <summary>The protocols and queue limits, of which the first needs markers.</summary>
    protected static readonly string[][] Modes = [[Version311, Limited], [Version311, Unlimited], ["5", Limited]];

    private protected TemporaryDirectory Files { get; private set; } = null!;

    private protected Broker Broker { get; private set; } = null!;

    private protected MarkerRelay Relay { get; private set; } = null!;

    protected string Protocol { get; set; } = null!;

    /// <summary>The port on which the broker takes the user name for the client ID.</summary>
    protected int AssigningPort { get; private set; }

    [SetUp]
    public async Task StartBroker()
    {
        (Files, Protocol, AssigningPort) = (new TemporaryDirectory(), Version311, PeerProcess.FreePort());
        string global = $"persistence true\npersistence_location {Files.Path}/\nqueue_qos0_messages true\n{Configure()}";
        Broker = await Broker.StartAsync(Files.Path, $"{global}\nlistener {AssigningPort} 127.0.0.1\nuse_username_as_clientid true");
        Relay = new MarkerRelay(Broker.Port);
        await Broker.RetainAsync(Topics);
    }

    [TearDown]
    public async Task StopBroker()
    {
        Relay?.Dispose();
        await (Broker?.DisposeAsync() ?? ValueTask.CompletedTask);
        Files.Dispose();
    }

    /// <summary>Returns more lines for the broker's configuration.</summary>
    protected virtual string Configure() => "";

    private protected static async Task StopAsync(ServerProcess started)
    {
        await using ServerProcess server = started;
        await ReadWholeLogAsync(server);
    }

    // It stops the server.
    private protected static async Task<string> ReadWholeLogAsync(ServerProcess server)
    {
        await server.TerminateAsync();
        await server.WaitForExitAsync();
        return server.Output;
    }

    private protected async Task AssertRemovedAsync(ServerProcess server, bool omitsRenewals)
    {
        await Broker.PublishAsync("m/a/new", ["{\"n\":1}"]);
        await AssertNoReplayAsync(server, omitsRenewals);
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("unmatched").GetInt64(), Is.Zero);
    }

    private protected async Task AssertNoReplayAsync(ServerProcess server, bool omitsRenewals)
    {
        long sum = await Subscriber.NumberAsync(server, SumAll);
        await Broker.PublishAsync("m/last", ["{\"n\":1000}"]);
        await Subscriber.UntilNumberAsync(server, SumAll, sum + 1000);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.Zero);
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.Zero);
        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.EqualTo(omitsRenewals));
    }

    private protected async Task AssertReceivesBothAsync(ServerProcess server)
    {
        await Broker.PublishAsync("m/a/new", ["{\"n\":1}"]);
        await Broker.PublishAsync("m/last", ["{\"n\":100}"]);
        await Subscriber.UntilNumberAsync(server, SumAll, 100);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(101));
    }

    private protected async Task AssertRepairedAsync(ServerProcess server)
    {
        await AssertReceivesBothAsync(server);
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(1));
        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.False);
    }

    // Returns once all subscriptions are made, and their replays have arrived.
    private protected async Task<ServerProcess> StartAsync(string[] topics, params string[] arguments)
    {
        ServerProcess server = await Subscriber.StartAsync(Files["data"], Relay.Url, topics, ["--mqtt-protocol", Protocol, .. arguments]);
        await Subscriber.UntilAsync(server, status => !status.TryGetProperty("error", out _) && status.GetProperty("queuedBytes").GetInt64() == 0);
        return server;
    }

    // The markers are reachable again on return.
    private protected async Task<ServerProcess> StartWithoutMarkersAsync(string[] topics, params string[] arguments)
    {
        Relay.LosesAnswers = true;
        ServerProcess server = await Subscriber.StartAsync(Files["data"], Relay.Url, topics, ["--mqtt-protocol", Protocol, .. arguments]);
        Relay.LosesAnswers = false;
        return server;
    }

    private protected async Task RunAsync(string[] topics, params string[] arguments) => await StopAsync(await StartAsync(topics, arguments));

    private protected async Task RunInAsync(string protocol, string[] topics, params string[] arguments)
    {
        Protocol = protocol;
        await RunAsync(topics, arguments);
        Protocol = Version311;
    }

    // It does not wait for the connection.
    private protected Task<ServerProcess> LaunchAsync(string protocol, string limit = Limited) =>
        ServerProcess.StartAsync(Files["data"], ["--mqtt-broker", Relay.Url, "--mqtt-topics", Retained, "--mqtt-protocol", protocol, limit, Site]);

    // The broker accepts its CONNECT, and so creates a session that it lacks.
    private protected async Task KillAtTheAnswerAsync(string protocol, string limit = Limited)
    {
        Relay.LosesSessionAnswers = true;
        await using ServerProcess server = await LaunchAsync(protocol, limit);
        await Subscriber.UntilAsync(server, status => status.TryGetProperty("error", out _));
        await server.KillAsync();
        Relay.LosesSessionAnswers = false;
    }

    // The broker has the guard then, and the stored session has its record.
    private protected async Task KillBeforeTheGuardIsDeletedAsync(string protocol)
    {
        var deletion = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        int connections = 0;
        Relay.BeforeGuard = () => ++connections == 2 && deletion.TrySetResult() ? Task.Delay(Timeout.Infinite) : Task.CompletedTask;
        await using ServerProcess server = await LaunchAsync(protocol);
        await deletion.Task.WaitAsync(Eventually.MaxWait);
        await server.KillAsync();
    }

    private protected void Save(string snapshot) => TemporaryDirectory.Copy(Files["data"], Files[snapshot]);

    private protected void Return(string snapshot) => Subscriber.RollBack(Files["data"], Files[snapshot]);
}
