using Tsdb.Testing.Files;
using Tsdb.Testing.Mqtt;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>Gives each test a directory for a broker and a server that subscribes.</summary>
[Parallelizable]
public abstract class MqttFixture
{
    protected const string Topic = "m/{device}?db=home";
    protected const string CountAll = "SELECT count(n) FROM m";

    protected TemporaryDirectory Files { get; private set; } = null!;

    [SetUp]
    public void CreateDirectory() => Files = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => Files.Dispose();

    protected async Task<Broker> StartBrokerAsync(string configuration = "") =>
        await Broker.TryStartAsync(Files.Path, configuration) ?? throw new IgnoreException(Broker.Missing);

    private protected Task<RunningServer> StartAsync(string url, string[] topics, params string[] flags) =>
        RunningServer.StartInAsync(Files["data"], [.. Subscriber.Flags(url, topics), .. flags]);

    /// <summary>Starts a server, and waits until it has subscribed.</summary>
    private protected Task<RunningServer> SubscribeAsync(string url, string[] topics, params string[] flags) =>
        Subscriber.ConnectedAsync(StartAsync(url, topics, flags));
}
