using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;
using static Tsdb.EndToEnd.Tests.Sharding.WriteChecks;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>
/// Every kind of write, through each kind of node of one cluster. The first test leaves its checks behind, and the others repeat them: after every
/// virtual shard has moved, and after a restore.
/// </summary>
/// <remarks>Only TSDB_LONG=1 adds the replicas, the gateway and the restore. By default the two primaries stand in for the other nodes.</remarks>
[NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
public sealed class ShardedWriteTests
{
    private static readonly string[] Flags = ["--otlp-listen", "127.0.0.1:0", "--push-interval", "1s"];

    private ClusterHarness _cluster = null!;
    private WriteChecks _checks = null!;
    private ProtocolWrites _protocols = null!;
    private TenantWrites _tenants = null!;

    [OneTimeSetUp]
    public async Task StartCluster()
    {
        _cluster = new ClusterHarness();
        _checks = new WriteChecks(_cluster);
        (_protocols, _tenants) = (new ProtocolWrites(_checks), new TenantWrites(_checks));
        await _cluster.StartAsync(TestSize.IsLong ? [Primary, Replica, 3] : [Primary], Flags);
        await _cluster.StartAsync(OtherGroup, [.. Flags, "--cluster-group", "b"]);
        await _cluster.StartAsync(TestSize.IsLong ? [Gateway] : [], Flags);
        await _cluster.WaitUntilInSyncAsync();
        await _cluster.MoveAsync(Primary, "move?shards=512-1023&to=b");
        Assert.That((await _cluster.StatusAsync(Gateway)).GetProperty("role").GetString(), Is.EqualTo(TestSize.IsLong ? "gateway" : "data"));
    }

    [OneTimeTearDown]
    public async Task StopCluster() => await _cluster.DisposeAsync();

    [Test]
    public Task Write_EachKindAtEachNode_IsVisibleOnAllNodes() => Assert.MultipleAsync(async () =>
    {
        await _protocols.WriteLinesWithErrorAsync();
        await _protocols.RemoteWriteAsync();
        await _protocols.SendDeltasWithRetriesAsync();
        await _protocols.ImportAsync();
        await _protocols.DeleteAndWriteAgainAsync();
        await _protocols.PushAsync("batch");
        await _tenants.WriteAsTenantAsync();
        await _tenants.DeleteAndRecreateTenantAsync();
        await _tenants.ExceedSeriesLimitAsync();
        await _tenants.ExceedAsync("samples_per_second=1");
        await _tenants.ExceedRateOfNewTenantsAsync();
        await _tenants.ExceedAsync("bytes=1");
    });

    [Test]
    [DependsOnTest(nameof(Write_EachKindAtEachNode_IsVisibleOnAllNodes), AllowFailure = true)]
    public async Task Move_AllShardsDespiteKill_KeepsEverythingAndWritesContinue()
    {
        await _cluster.AdminAsync(Primary, "cluster/move?shards=0-511&to=b");
        await _cluster.WaitForMovesAsync(Primary, phases => phases is not ["planned"]);
        await _cluster.KillAsync(OtherGroup);
        await _cluster.StartAsync(OtherGroup);
        await _cluster.WaitUntilInSyncAsync();
        await Task.WhenAll(_cluster.MoveAsync(Primary, "move?shards=512-1023&to=1"), _protocols.PushAsync("moving"));
        await _cluster.WaitForMovesAsync(Primary, phases => phases.Length == 0);

        await _checks.CheckAllAsync(Nodes.Select(_checks.At));
        await _protocols.ContinueDeltasAsync();
        await _protocols.PushAsync("moved");
    }

    [Test]
    [DependsOnTest(nameof(Move_AllShardsDespiteKill_KeepsEverythingAndWritesContinue), AllowFailure = true)]
    public async Task Restore_ClusterSnapshot_ReturnsEverythingOnceAllGroupsHaveJoined()
    {
        LongForm.Require();
        await using var restored = new ClusterHarness();
        await _cluster.WaitForMovesAsync(Primary, phases => phases.Length == 0);
        foreach (JsonElement group in DataOf(await _cluster.AdminAsync(Gateway, "cluster/snapshot")).GetProperty("groups").EnumerateArray())
        {
            string name = group.GetProperty("group").GetString()!;
            await RunToolAsync("backup", group.GetProperty("path").GetString()!, restored.SparePath($"backup-{name}"));
            await RunToolAsync("restore", restored.SparePath($"backup-{name}"), restored.DataDirectoryOf(name == "1" ? 1 : 2));
        }

        await Task.WhenAll(_cluster.Servers.Keys.Select(_cluster.KillAsync));
        ServerProcess first = await restored.StartAsync(1, Flags);
        await AssertNoOwnerAsync(first);
        ServerProcess second = await restored.StartAsync(2, Flags);
        await restored.WaitUntilInSyncAsync();
        await _checks.CheckAllAsync([first, second]);

        string member = restored.AddressOf(2);
        Assert.That((await first.TrySendAsync($"POST /api/v1/admin/cluster/remove?member={member}")).Text, Does.Contain("accept-loss"));
        await restored.WaitForMovesAsync(1, phases => phases.Length == 0);
        await restored.AdminAsync(1, $"cluster/remove?member={member}&accept_loss=true");
        await AssertNoOwnerAsync(first);
        await restored.MoveAsync(1, "rebalance?accept_loss=true");
        await first.SendAsync("POST /write?precision=s", Lines(SeriesCount, i => $"after,i={i} value=1 {Time}"));
        Assert.That(await first.NumberAsync("count(after)", Time), Is.EqualTo(SeriesCount));

        Task RunToolAsync(params string[] arguments) =>
            DotnetCommand.RunAsync(restored.SparePath(""), [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments]);
    }

    private static async Task AssertNoOwnerAsync(ServerProcess server)
    {
        (int, string)[] responses =
        [
            await server.TrySendAsync("GET /api/v1/query?query=count(lost)"),
            await server.TrySendAsync("POST /write?precision=s", Lines(SeriesCount, i => $"lost,i={i} value=1 {Time}")),
        ];
        foreach ((int status, string text) in responses)
        {
            Assert.That(status, Is.EqualTo(503), text);
            Assert.That(text, Does.Contain("have no owner"));
        }
    }
}
