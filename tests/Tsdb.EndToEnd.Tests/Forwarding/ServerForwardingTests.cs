using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Forwarding;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Forwarding;

/// <summary>Forwards from a server process to a cluster, through kills and a failover, and compares their exports.</summary>
public sealed class ServerForwardingTests
{
    private TemporaryDirectory _directory = null!;
    private Random _random = null!;

    [SetUp]
    public void CreateDirectory() => (_directory, _random) = (new TemporaryDirectory(), new Random(TestSize.Seed));

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Forward_OutageWithBackfillKillsARevokedTokenAndAFailover_GivesIdenticalExports()
    {
        (int hours, int kills, int devices) = (48, TestSize.Of(quick: 4, full: 10), TestSize.Of(quick: 2, full: Site.Devices));
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        await cluster.WaitUntilInSyncAsync();
        int primary = await cluster.FindPrimaryAsync();
        ServerProcess target = cluster.Servers[(primary % 3) + 1];
        target.AllowFirstToken();
        target.Client.DefaultRequestHeaders.Authorization = new("Bearer", await CreateTokenAsync(target, "boss", "read,write,admin"));
        string token = await CreateTokenAsync(target, "first", "write");
        Task<ServerProcess> StartAsync() => ServerProcess.StartAsync(
            _directory["source"], "--forward-url", $"{target.Client.BaseAddress}", "--forward-labels", "none", "--forward-token", token,
            "--storage-memtable-bytes", "4MiB");
        ServerProcess source = await StartAsync();
        try
        {
            long startNs = Site.NowNs - (hours * Site.RoundsPerHour * Site.IntervalNs);
            await Site.WriteAsync(source, Site.Rounds(startNs, 10, _random, devices));
            await Site.UntilSentAsync(source);
            (await target.Client.DeleteAsync("/api/v1/admin/tokens?name=first")).EnsureSuccessStatusCode();
            for (int hour = 0; hour < hours; hour++)
            {
                long timeNs = startNs + (hour * Site.RoundsPerHour * Site.IntervalNs);
                await Site.WriteAsync(source, Site.Rounds(timeNs, Site.RoundsPerHour, _random, devices) + Site.Oddities(timeNs, _random));
                await Site.WriteAsync(source, Site.Rounds(startNs - (_random.Next(1_000_000) * Site.IntervalNs), 5, _random, devices: 1));
                await Site.WriteAsync(source, Site.Oddities(startNs, _random));
                source = hour % (2 * hours / kills) == 5 ? await RestartAsync(source) : source;
            }

            await Site.UntilFailsAsync(source, "HTTP status 401");
            Assert.That(source.Output + await Site.StatusAsync(source) + await source.Client.GetStringAsync("/api/v1/status/flags"), Does.Not.Contain(token));
            token = await CreateTokenAsync(target, "second", "write");
            for (int kill = 0; kill < kills / 2; kill++)
            {
                source = await RestartAsync(source);
                await Site.WriteAsync(source, Site.Oddities(startNs, _random));
                await Task.Delay(_random.Next(1500));
                await (kill == 0 ? cluster.KillAsync(primary) : Task.CompletedTask);
            }

            await Site.UntilSentAsync(source);
            await Exports.AssertEqualAsync(source, target, atLeast: hours * Site.RoundsPerHour * devices);
            Assert.That((await Site.StatusAsync(source)).TryGetProperty("loss", out _), Is.False, source.Output);
        }
        finally
        {
            await source.DisposeAsync();
        }

        async Task<ServerProcess> RestartAsync(ServerProcess running)
        {
            Assert.That(running.Output, Does.Not.Contain("was deleted"), "a restart must find its WAL");
            await running.KillAsync();
            await running.DisposeAsync();
            return await StartAsync();
        }
    }

    [Test]
    public async Task Forward_ThroughAReplicaOfATargetWithoutStrings_IsRefused()
    {
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, "--write-store-strings", "false");
        ServerProcess replica = await cluster.StartAsync(2, "--write-store-strings", "false");
        await using ServerProcess source = await ServerProcess.StartAsync(_directory["source"], Site.Flags(replica.Client.BaseAddress));

        await Site.WriteAsync(source, Site.Oddities(Site.NowNs, _random));

        await Site.UntilFailsAsync(source, "An exact copy needs Write:StoreStrings");
    }

    [TestCase("--forward-url http://127.0.0.1:1", "needs Forward:Labels")]
    [TestCase("--forward-url http://127.0.0.1:1 --cluster-listen 127.0.0.1:0 --follow 127.0.0.1:1", "member of a cluster or a standby")]
    public async Task Start_SettingsThatTheDirectoryRulesOut_Exits(string arguments, string reason)
    {
        (int exitCode, string output) = await ServerProcess.RunAsync(["--data-dir", _directory["source"], .. arguments.Split(' ')]);

        Assert.That(exitCode, Is.Not.Zero);
        Assert.That(output, Does.Contain(reason));
    }

    private static async Task<string> CreateTokenAsync(ServerProcess server, string name, string allow)
    {
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/tokens?name={name}&allow={allow}", null);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("data").GetProperty("secret").ToString();
    }
}
