using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>The subscriber's session under crashes, failovers and other faults.</summary>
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
    public async Task Subscribe_ThroughKillsAFailoverAndAFullDisk_StoresEachTimestampedMessageOnce()
    {
        (int kills, int perStep) = (TestSize.Of(quick: 2, full: 10), TestSize.Of(quick: 4000, full: 9000));
        int total = TestSize.Of(quick: 10_000, full: 100_000);
        var random = new Random(TestSize.Seed);
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await using var cluster = new ClusterHarness();
        string[] settings = ["--mqtt-broker", broker.Url, "--mqtt-topics", Topic];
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
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        for (int step = 0; step < steps; step++)
        {
            await using ServerProcess running = await Subscriber.StartAsync(_directory["data"], broker, [Topic]);
            Task publishing = broker.PublishAsync("m/a", Enumerable.Range(step * PerStep, PerStep).Select(i => $"{{\"n\":{i}}}"));
            await Subscriber.UntilAsync(running, status => status.GetProperty("patterns")[0].GetProperty("messages").GetInt64() > 0);
            await (isKilled ? running.KillAsync() : running.TerminateAsync());
            await Task.WhenAll(publishing, running.WaitForExitAsync());
        }

        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic]);
        await Subscriber.UntilNumberAsync(server, "SELECT count(distinct(n)) FROM m", steps * PerStep);
        Assert.That(await Subscriber.NumberAsync(server, CountAll) - (steps * PerStep), Is.InRange(0, isKilled ? steps * 1000 : 0));
    }

    [Test]
    public async Task Subscribe_TokenThatMayNotWrite_KeepsTheMessagesInBoundedMemory_ForTheTenantOfTheNext()
    {
        const int Count = 400;
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        string admin, shop;
        await using (ServerProcess denied = await Subscriber.StartAsync(_directory["data"], broker, [Topic], "--mqtt-token", "hunter2"))
        {
            denied.AllowFirstToken();
            admin = await CreateTokenAsync(denied, "name=boss&allow=read,write,admin");
            denied.Client.DefaultRequestHeaders.Authorization = new("Bearer", admin);
            (await denied.Client.PostAsync("/api/v1/admin/tenants?name=shop", null)).EnsureSuccessStatusCode();
            shop = await CreateTokenAsync(denied, "name=shop&allow=read,write&tenant=shop");
            await broker.PublishAsync("m/a", Enumerable.Range(0, Count).Select(i => $"{{\"n\":{i}{new string(' ', 200_000)}}}"));
            await broker.PublishAsync("m/a", Enumerable.Repeat($"{{\"lost\":1{new string(' ', 300_000)}}}", 5), qos: 0);

            await Subscriber.UntilFailsAsync(denied, "Mqtt:Token must be a token that may write");
            await Subscriber.UntilAsync(denied, status => status.GetProperty("dropped").GetInt64() == 5);
            JsonElement status = await Subscriber.StatusAsync(denied);
            Assert.That(status.GetProperty("queuedBytes").GetInt64(), Is.InRange(30 << 20, 32 << 20));
            Assert.That(denied.Output + status + await denied.Client.GetStringAsync("/api/v1/status/flags"), Does.Not.Contain("hunter2"));
            Assert.That(await denied.Client.GetStringAsync("/metrics"), Does.Match(@"\nmqtt_up(\{.*\})? 0"));
        }

        await using ServerProcess server = await ServerProcess.StartAsync(
            _directory["data"], "--mqtt-broker", broker.Url, "--mqtt-topics", Topic, "--mqtt-token", shop);
        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", shop);
        await Subscriber.UntilNumberAsync(server, "SELECT count(distinct(n)) FROM m", Count);
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(Count));
    }

    [Test]
    public async Task Connection_ThatEndsWhileABatchCannotBeStored_IsReportedAtOnce_AndSoIsTheBatch()
    {
        using SmallDisk disk = SmallDisk.TryMount(_directory["data"], mebibytes: 64) ?? throw new IgnoreException("Mounting a small disk needs root.");
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic], "--storage-shard-count", "1");
        await Subscriber.FillDiskAsync(server, disk);
        await broker.PublishAsync("m/a", ["{\"n\":1}"]);
        await Subscriber.UntilFailsAsync(server, "messages cannot be stored");
        long firstBytes = (await Subscriber.StatusAsync(server)).GetProperty("queuedBytes").GetInt64();
        await broker.PublishAsync("m/a", ["{\"n\":2}"]);
        await Subscriber.UntilAsync(server, status => status.GetProperty("queuedBytes").GetInt64() > firstBytes);

        await broker.DisposeAsync();

        await Subscriber.UntilAsync(server, status => !status.GetProperty("connected").GetBoolean());
        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.Conflict));
        disk.Free();
        await Eventually.HoldsAsync(() => Task.FromResult(IsLogged("No connection to")), Eventually.MaxWait, () => server.Output);
        Assert.That(IsLogged("may be stored twice: the connection ended during a batch of 2,"), Is.True, server.Output);

        bool IsLogged(string text) => server.Output.Contains(text, StringComparison.Ordinal);
    }

    [Test]
    public async Task Subscribe_AfterAChangeOfTopicsAndALostSession_UnsubscribesAndReportsTheGap()
    {
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await (await Subscriber.StartAsync(_directory["data"], broker, ["old/#"])).DisposeAsync();
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic]);
        await broker.PublishAsync("old/a", ["1"]);
        await broker.PublishAsync("m/a", Subscriber.Readings(0, 1));
        await Subscriber.UntilHandledAsync(server, 1);
        JsonElement status = await Subscriber.StatusAsync(server);
        Assert.That((status.GetProperty("unmatched").GetInt64(), status.GetProperty("sessionsLost").GetInt64()), Is.EqualTo((0, 0)));

        await broker.DisposeAsync();
        await Subscriber.UntilFailsAsync(server, "refused");
        await broker.RestartAsync();
        await Subscriber.UntilConnectedAsync(server);
        await broker.PublishAsync("m/a", Subscriber.Readings(1, 1));

        await Subscriber.UntilNumberAsync(server, CountAll, 2);
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("sessionsLost").GetInt64(), Is.EqualTo(1));
    }

    [Test]
    public async Task Subscribe_WithoutTheStateFile_ReportsTheGap()
    {
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await using (ServerProcess first = await Subscriber.StartAsync(_directory["data"], broker, [Topic]))
        {
            await first.TerminateAsync();
            await first.WaitForExitAsync();
        }

        File.Delete(_directory["data/STATE"]);
        await using ServerProcess server = await Subscriber.StartAsync(_directory["data"], broker, [Topic]);

        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("sessionsLost").GetInt64(), Is.EqualTo(1), server.Output);
    }

    [Test]
    public async Task Restore_OfABackup_ContinuesTheSession_AndWarnsBesideTheOriginal()
    {
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        await using (ServerProcess original = await Subscriber.StartAsync(_directory["data"], broker, [Topic]))
        {
            await TsdbAsync("backup", _directory["data"], _directory["backup"], "--server", $"{original.Client.BaseAddress}");
        }

        await broker.PublishAsync("m/a", Subscriber.Readings(0, 10));
        await TsdbAsync("restore", _directory["backup"], _directory["restored"]);
        await TsdbAsync("verify", _directory["restored"]);
        await using ServerProcess restored = await Subscriber.StartAsync(_directory["restored"], broker, [Topic]);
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

    private static async Task<string> CreateTokenAsync(ServerProcess server, string parameters)
    {
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/tokens?{parameters}", null);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("data").GetProperty("secret").ToString();
    }
}
