using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Mqtt;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>The subscriber with Aedes, and after a server of the previous release.</summary>
public sealed class MqttProgramTests
{
    private const string Topic = "m/{device}?db=home";
    private const string CountAll = "SELECT count(n) FROM m";

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Restart_OnAedes_StoresItsFlaggedBacklogOnce_AndNoReplay()
    {
        ClientProgram.Require("node", "npm", "mosquitto_pub");
        await ClientProgram.InstallNodeAsync("AedesNode", _directory.Path);
        await using var broker = new Broker(_directory.Path);
        await broker.LaunchAsync("node", _directory["program.mjs"], $"{broker.Port}");
        await broker.PublishAsync("m/old", ["{\"n\":1}"], retains: true);
        await using (ServerProcess first = await ServerProcess.StartAsync(_directory["data"], Subscriber.Flags(broker.Url, Topic)))
        {
            await Subscriber.UntilFailsAsync(first, "set Mqtt:Protocol to 3.1.1");
        }

        await using (ServerProcess second = await MqttProcesses.SubscribeAsync(_directory["data"], broker, [Topic], "--mqtt-protocol", "3.1.1"))
        {
            await Subscriber.UntilHandledAsync(second, 1);
            await second.TerminateAsync();
            await second.WaitForExitAsync();
        }

        await broker.PublishAsync("m/a", Enumerable.Repeat("{\"n\":1}", 1500), retains: true);
        await broker.PublishAsync("m/b", Enumerable.Repeat("{\"n\":1}", 5));
        await using ServerProcess server = await MqttProcesses.SubscribeAsync(_directory["data"], broker, [Topic], "--mqtt-protocol", "3.1.1");

        await Subscriber.UntilHandledAsync(server, 1505);
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(1505));
    }

    [Test]
    public async Task Start_AfterAServerOfThePreviousRelease_ResumesItsSession([Values("5", "3.1.1")] string protocol)
    {
        string released = Environment.GetEnvironmentVariable("TSDB_OLD_SERVER_DIR") is { Length: > 0 } directory
            ? directory
            : throw new IgnoreException("TSDB_OLD_SERVER_DIR does not name the directory of the previous release's server.");
        await using Broker broker = await MqttProcesses.StartBrokerAsync(_directory.Path);
        await broker.PublishAsync("m/old", ["{\"n\":1}"], retains: true);
        string[] flags = [.. Subscriber.Flags(broker.Url, Topic), "--mqtt-protocol", protocol];
        var environment = new ServerEnvironment([], _directory["socket"]) { ProgramDirectory = released };
        await using (ServerProcess old = await Subscriber.ConnectedAsync(ServerProcess.StartAsync(environment, _directory["data"], flags)))
        {
            await old.TerminateAsync();
            await old.WaitForExitAsync();
        }

        await broker.PublishAsync("m/a", Subscriber.Readings(0, 100));
        await using ServerProcess server = await Subscriber.ConnectedAsync(ServerProcess.StartAsync(_directory["data"], flags));
        await broker.PublishAsync("m/a", Subscriber.Readings(100, 1));

        await Subscriber.UntilNumberAsync(server, CountAll, 101);
        Assert.That((await Subscriber.SumAsync(server, "messages"), await Subscriber.SessionsLostAsync(server)), Is.EqualTo((101, 0)));
    }
}
