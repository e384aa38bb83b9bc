using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Mqtt;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>The subscriber's session under crashes, failovers and a restore.</summary>
public sealed class MqttFaultTests
{
    private const string Topic = "m/{device}?db=home";
    private const string CountAll = "SELECT count(n) FROM m";

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Subscribe_ThroughKillsAFailoverAndAFullDisk_StoresEachTimestampedMessageOnce([Values("5", "3.1.1")] string protocol)
    {
        (int kills, int perStep) = (TestSize.Of(quick: 2, full: 10), TestSize.Of(quick: 4000, full: 9000));
        int total = TestSize.Of(quick: 10_000, full: 100_000);
        var random = new Random(TestSize.Seed);
        await using Broker broker = await MqttProcesses.StartBrokerAsync(_directory.Path);
        await using var cluster = new ClusterHarness();
        string[] settings = [.. Subscriber.Flags(broker.Url, Topic), "--mqtt-protocol", protocol];
        cluster.MountDisks([1, 2, 3]);
        if (cluster.Disks.Count == 0)
        {
            throw new IgnoreException("Mounting a small disk needs root.");
        }

        await cluster.StartAsync([1, 2, 3], settings);
        for (int kill = 0; kill < kills; kill++)
        {
            int primary = await SubscribedPrimaryAsync();
            Task publishing = broker.PublishAsync("m/a", Subscriber.Readings(kill * perStep, perStep));
            await Task.Delay(random.Next(20, 400));
            await cluster.KillAsync(primary);
            await publishing;
            await (kill == 0 ? Subscriber.UntilNumberAsync(cluster.Servers[(primary % 3) + 1], CountAll, perStep) : Task.CompletedTask);
            await cluster.StartAsync(primary, settings);
        }

        ServerProcess last = cluster.Servers[await SubscribedPrimaryAsync()];
        cluster.Disks.Values.ToList().ForEach(disk => disk.Fill());
        await broker.PublishAsync("m/a", Subscriber.Readings(kills * perStep, total - (kills * perStep)));
        await Subscriber.UntilAsync(last, status => status.TryGetProperty("error", out _) || !status.GetProperty("active").GetBoolean());
        cluster.Disks.Values.ToList().ForEach(disk => disk.Free());
        await Subscriber.UntilNumberAsync(last, CountAll, total);

        Assert.That(await Subscriber.NumberAsync(last, CountAll), Is.EqualTo(total));
        Assert.That(await Subscriber.NumberAsync(last, "SELECT sum(n) FROM m"), Is.EqualTo((long)total * (total - 1) / 2));

        async Task<int> SubscribedPrimaryAsync()
        {
            await cluster.WaitUntilInSyncAsync();
            int primary = await cluster.FindPrimaryAsync();
            await Subscriber.UntilConnectedAsync(cluster.Servers[primary]);
            return primary;
        }
    }

    [Test]
    public async Task Subscribe_WithoutTimestamps_LosesNoneInKills_AndRepeatsNoneInRestarts([Values] bool isKilled)
    {
        const int PerStep = 5000;
        int steps = TestSize.Of(quick: 2, full: 10);
        await using Broker broker = await MqttProcesses.StartBrokerAsync(_directory.Path);
        for (int step = 0; step < steps; step++)
        {
            await using ServerProcess running = await MqttProcesses.SubscribeAsync(_directory["data"], broker, [Topic]);
            Task publishing = broker.PublishAsync("m/a", Enumerable.Range(step * PerStep, PerStep).Select(i => $"{{\"n\":{i}}}"));
            await Subscriber.UntilAsync(running, status => status.GetProperty("patterns")[0].GetProperty("messages").GetInt64() > 0);
            await (isKilled ? running.KillAsync() : running.TerminateAsync());
            await Task.WhenAll(publishing, running.WaitForExitAsync());
        }

        await using ServerProcess server = await MqttProcesses.SubscribeAsync(_directory["data"], broker, [Topic]);
        await Subscriber.UntilNumberAsync(server, "SELECT count(distinct(n)) FROM m", steps * PerStep);
        Assert.That(await Subscriber.NumberAsync(server, CountAll) - (steps * PerStep), Is.InRange(0, isKilled ? steps * 1000 : 0));
    }

    [Test]
    public async Task Restore_OfABackup_ContinuesTheSession_AndWarnsBesideTheOriginal()
    {
        await using Broker broker = await MqttProcesses.StartBrokerAsync(_directory.Path);
        await using (ServerProcess original = await MqttProcesses.SubscribeAsync(_directory["data"], broker, [Topic]))
        {
            await TsdbAsync("backup", _directory["data"], _directory["backup"], "--server", $"{original.Client.BaseAddress}");
        }

        await broker.PublishAsync("m/a", Subscriber.Readings(0, 10));
        await TsdbAsync("restore", _directory["backup"], _directory["restored"]);
        await TsdbAsync("verify", _directory["restored"]);
        await using ServerProcess restored = await MqttProcesses.SubscribeAsync(_directory["restored"], broker, [Topic]);
        await Subscriber.UntilNumberAsync(restored, CountAll, 10);

        await using ServerProcess second = await ServerProcess.StartAsync(_directory["data"], "--mqtt-broker", broker.Url, "--mqtt-topics", Topic);
        await Subscriber.UntilFailsAsync(restored, "if a second server has this client ID");

        async Task TsdbAsync(params string[] arguments)
        {
            (int exitCode, string output) = await ClientProgram.RunAsync(
                _directory.Path, ClientProgram.PathOf("dotnet"), [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments]);
            Assert.That(exitCode, Is.Zero, output);
        }
    }
}
