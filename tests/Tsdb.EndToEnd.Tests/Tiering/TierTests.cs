using System.Diagnostics;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Tiering;

/// <summary>Servers with a tier in a real SeaweedFS respond as a server without one does.</summary>
public sealed class TierTests
{
    private const int Hosts = 40;

    private readonly List<string[]> _expected = []; // after each round of changes

    [OneTimeSetUp]
    public async Task RecordAsync()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess untiered = await ServerProcess.StartAsync(directory.Path);
        for (int round = 0; round <= 3; round++)
        {
            await (round == 0 ? History.WriteAsync(untiered, Hosts) : History.ChangeAsync(untiered, round));
            _expected.Add(await History.ReadAsync(untiered));
        }

        Assert.That(_expected.Select(responses => responses[0]), Is.Unique);
    }

    [Test]
    public async Task Server_AfterChangesAnOutageAndARestore_RespondsAsAnUntieredOne()
    {
        using var directory = new TemporaryDirectory();
        await using SeaweedProcess store = await History.StartStoreAsync();
        await using (ServerProcess server = await ServerProcess.StartAsync(directory["data"], store.Flags()))
        {
            await History.WriteAsync(server, Hosts);
            Assert.That(await ToolAsync("tier", "sync", "--server", $"{server.Client.BaseAddress}"), Does.Contain("2 blocks tiered"));
            Assert.That(Directory.GetFiles(directory["data/blocks"], "chunks.dat", SearchOption.AllDirectories), Is.Empty);

            await store.KillAsync();
            await History.ChangeAsync(server, round: 1);
            long started = Stopwatch.GetTimestamp();
            (int status, string text) = await server.TrySendAsync(History.ColdQuery);
            Assert.That((status, text.Contains("storage tier", StringComparison.Ordinal)), Is.EqualTo((503, true)), text);
            Assert.That(Stopwatch.GetElapsedTime(started), Is.LessThan(TestSize.Of(quick: 30, full: 5).Seconds())); // the short form shares its CPUs
            Assert.That(await server.SendAsync($"{History.ColdQuery}&partial=allow"), Does.Contain("The result is incomplete."));
            await server.SendAsync("GET /-/ready");

            await store.StartAsync();
            await Eventually.HoldsAsync(async () => (await server.TrySendAsync(History.ColdQuery)).Status == 200, Eventually.MaxWait, () => server.Output);
            Assert.That(await History.ReadAsync(server), Is.EqualTo(_expected[1]));
            await History.ChangeAsync(server, round: 2);
            await server.SyncAsync();
            Assert.That(await History.ReadAsync(server), Is.EqualTo(_expected[2]));
        }

        await ToolAsync("backup", "data", "backups");
        await ToolAsync("restore", "backups", "restored", "--tier", $"{SeaweedProcess.Bucket}/other", "--tier-endpoint", store.Endpoint);
        await using ServerProcess restored = await ServerProcess.StartAsync(directory["restored"], store.Flags("other"));
        Assert.That(await restored.TierAsync("tieredBlocks"), Is.GreaterThanOrEqualTo(2));
        Assert.That(await History.ReadAsync(restored), Is.EqualTo(_expected[2]));

        Task<string> ToolAsync(params string[] arguments) =>
            DotnetCommand.RunAsync(directory.Path, [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments]);
    }

    [Test]
    [NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
    public async Task Cluster_AfterFailoverAndShardMoves_StoresOneCopyAndRespondsAsAnUntieredServer()
    {
        LongForm.Require();
        await using SeaweedProcess store = await History.StartStoreAsync();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2], store.Flags());
        await cluster.WaitUntilInSyncAsync();
        await History.WriteAsync(cluster.Servers[2], Hosts);
        var random = new Random(1);
        await cluster.Servers[1].SendAsync("POST /write?db=bulk&precision=s", ShardedCluster.Lines(
            600_000, i => FormattableString.Invariant($"m,id={i % 20} v={random.NextDouble()} {History.StartSeconds + (i * 2L)}")));
        await cluster.StartAsync(3, store.Flags());
        await cluster.WaitUntilInSyncAsync();
        int primary = await cluster.FindPrimaryAsync();
        foreach (int number in cluster.Servers.Keys.OrderBy(number => number != primary))
        {
            await cluster.Servers[number].SyncAsync();
            await RequireTieredAsync(number);
        }

        double ratio = await store.SizeOfAsync("tier") / (double)await cluster.Servers[primary].TierAsync("tieredBytes");
        TestContext.Out.WriteLine($"The bucket has {ratio:F3} times the bytes of one replica's blocks.");
        Assert.That(ratio, Is.InRange(1, 1.05));
        Assert.That(await CountAsync("direction=\"upload\"", bytes => bytes > 1e6), Is.EqualTo(1), await cluster.Servers[1].SendAsync("GET /metrics"));
        await CheckAsync(0, "after adoption");
        (int status, string text) = await cluster.Servers[2].TrySendAsync("POST /api/v1/admin/cluster/set?setting=tier-url%3Dnone");
        Assert.That((status, text.Contains("2 blocks in the storage tier", StringComparison.Ordinal)), Is.EqualTo((400, true)), text);

        await History.ChangeAsync(cluster.Servers[2], round: 1);
        await cluster.KillAsync(primary);
        await History.ChangeAsync(cluster.Servers[await cluster.FindPrimaryAsync()], round: 2);
        await cluster.StartAsync(primary);
        await cluster.WaitUntilInSyncAsync();
        await CheckAsync(2, "after a failover");

        await cluster.StartAsync(4, ["--cluster-group", "b", .. store.Flags()]);
        await cluster.WaitUntilInSyncAsync();
        await MoveAsync("512-1023");
        await RequireTieredAsync(4);
        Assert.That(await cluster.Servers[4].TierAsync("localBytes"), Is.LessThan(200_000), "the move copies no tiered chunks");
        await CheckAsync(2, "after a move");
        await History.ChangeAsync(cluster.Servers[4], round: 3);
        await cluster.StartAsync(5, ["--cluster-group", "b", .. store.Flags()]);
        await cluster.WaitUntilInSyncAsync();
        await RequireTieredAsync(5); // a new replica copies the indexes
        await MoveAsync("0-511");
        await Task.Delay(25.Seconds()); // two grace periods
        await cluster.KillAsync(4);
        await cluster.StartAsync(4);
        await cluster.WaitUntilInSyncAsync();
        await CheckAsync(3, "after the second move");
        await RequireTieredAsync(5);
        Assert.That(await CountAsync("direction=\"upload\"", bytes => bytes > 1e6), Is.Zero, "only the former primary has uploaded blocks");

        async Task RequireTieredAsync(int number)
        {
            ServerProcess server = cluster.Servers[number];
            string tier = await server.SendAsync("GET /api/v1/status/tier") + await server.SendAsync("GET /api/v1/status/storage");
            Assert.That(await server.TierAsync("tieredBlocks"), Is.EqualTo(2), () => $"Server {number}: {tier}\n{cluster.Describe()}");
        }

        async Task MoveAsync(string shards)
        {
            await cluster.MoveAsync(1, $"move?shards={shards}&to=b");
            await cluster.WaitForMovesAsync(1, phases => phases.Length == 0);
        }

        async Task<int> CountAsync(string metric, Func<double, bool> isCounted) =>
            (await Task.WhenAll(cluster.Servers.Values.Select(server => server.MetricAsync(metric)))).Count(isCounted);

        async Task CheckAsync(int round, string when)
        {
            foreach ((int number, ServerProcess server) in cluster.Servers)
            {
                Assert.That(await History.ReadAsync(server), Is.EqualTo(_expected[round]), $"server {number} {when}");
            }
        }
    }

    [Test]
    [NonParallelizable]
    public async Task Server_StoreStoppedForTenMinutesUnderLoad_FailsOnlyColdQueries()
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        await using SeaweedProcess store = await History.StartStoreAsync();
        await using ServerProcess server = await ServerProcess.StartAsync(directory.Path, store.Flags());
        await History.WriteAsync(server, Hosts);
        await server.SyncAsync();

        await store.KillAsync();
        await History.WriteAsync(server, Hosts, firstHour: 17 * 24, hours: 7 * 24);
        await server.SendAsync("POST /api/v1/admin/tsdb/compact");
        (int rounds, TimeSpan slowest) = (0, TimeSpan.Zero);
        for (var outage = Stopwatch.StartNew(); outage.Elapsed < 10.Minutes(); rounds++)
        {
            var watch = Stopwatch.StartNew();
            Task<(int Status, string Text)> query = server.TrySendAsync(History.ColdQuery);
            do
            {
                string lines = string.Join('\n', Enumerable.Range(0, 1000).Select(i => $"live,id={i} value={rounds}"));
                Assert.That(await server.WriteOnceAsync(lines), Is.EqualTo(204));
            }
            while (!await query.EndsWithinAsync(TimeSpan.FromMilliseconds(100)));

            Assert.That((await query).Status, Is.EqualTo(503));
            slowest = watch.Elapsed > slowest ? watch.Elapsed : slowest;
        }

        TestContext.Out.WriteLine($"{rounds} cold queries failed, the slowest after {slowest.TotalSeconds:F2} s.");
        Assert.That(slowest, Is.LessThan(5.Seconds()));
        Assert.That(await server.TierAsync("pendingBlocks"), Is.EqualTo(1));
        await store.StartAsync();
        await Eventually.HoldsAsync(async () => await server.TierAsync("tieredBlocks") == 3, Eventually.MaxWait, () => server.Output);
        Assert.That((await History.ReadAsync(server))[..3], Is.EqualTo(_expected[0][..3]));
    }
}
