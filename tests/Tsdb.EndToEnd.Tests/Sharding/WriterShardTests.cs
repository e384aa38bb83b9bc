using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>The number of WALs on the nodes of a cluster.</summary>
[NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
public sealed class WriterShardTests
{
    private const int Primary = 1;
    private const int Replica = 2;
    private const int OtherGroup = 3;
    private const int Existing = 9; // more than any new directory gets

    [Test]
    public async Task Start_ClusterFromAnExistingDirectory_KeepsItsCountInItsGroup()
    {
        await using var cluster = new ClusterHarness();
        await (await ServerProcess.StartAsync(cluster.DataDirectoryOf(Primary), "--storage-shard-count", $"{Existing}")).DisposeAsync();
        await cluster.StartAsync([Primary, Replica]);
        await cluster.StartAsync(OtherGroup, "--cluster-group", "b");
        await cluster.WaitUntilInSyncAsync();
        await cluster.MoveAsync(Primary, "move?shards=512-1023&to=b");

        await cluster.KillAsync(Replica);
        await cluster.StartAsync(Replica);
        await cluster.WaitUntilInSyncAsync();

        Assert.That((CountOf(Primary), CountOf(Replica)), Is.EqualTo((Existing, Existing)));
        Assert.That(CountOf(OtherGroup), Is.InRange(2, 8));

        int CountOf(int node) => Directory.GetDirectories(Path.Combine(cluster.DataDirectoryOf(node), "wal")).Length;
    }
}
