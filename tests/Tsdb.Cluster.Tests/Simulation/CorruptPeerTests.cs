using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>After a power loss, one in-sync node has lost its data, and the other cannot tell by itself whether it was reverted.</summary>
[NonParallelizable]
public sealed class CorruptPeerTests : ScenarioFixture
{
    private static readonly TimeSpan SaveTime = TimeSpan.FromSeconds(3); // until every node has saved the high watermark

    [TestCase(0)]
    [TestCase(1)]
    public void InSyncNodeIsReverted_AndAnOutOfSyncOneHasEveryWrite_WaitsForThatNode(int reverted)
    {
        InMemoryFileSystem snapshot = Cluster.Servers[reverted].Disk.Crash(CrashSurvivors.Everything);
        Write(2);
        DropThird();
        RestartPair(reverted, snapshot);

        AssertNoneServesFor(TimeSpan.FromSeconds(20));
        AssertAllHave(1, 2);
    }

    [TestCase(0, false)]
    [TestCase(0, true)]
    [TestCase(1, true)]
    public void InSyncNodeIsReverted_AndNoIntactOneHasEveryWrite_WaitsForAForcedRecovery(int reverted, bool isWatermarkSaved)
    {
        DropThird();
        Cluster.Run(SaveTime);
        InMemoryFileSystem snapshot = Cluster.Servers[reverted].Disk.Crash(CrashSurvivors.Everything);
        Write(2);
        Cluster.Run(isWatermarkSaved ? SaveTime : TimeSpan.Zero);
        RestartPair(reverted, snapshot);
        Start(Third);

        AssertNoneServesFor(TimeSpan.FromSeconds(40));
        Assert.That(Cluster.RunUntil(Third.Running!.Member.ReadStatusAsync(default), "the status hangs").Missing, Has.Some.Contains("tsdb cluster recover"));
        Recover(Cluster.Servers[1 - reverted], acceptsLoss: true);
        AssertAllHave(1, 2);
    }

    [Test]
    public void ReplicaIsIntact_AndLacksOnlyAnUnacknowledgedWrite_ServesWithoutTheThirdNode()
    {
        DropThird();
        Cluster.Run(SaveTime);
        Crash(Second);
        _ = First.Running!.TryChangeAsync(database => WriteAsync(database, 2));
        Cluster.Run(SaveTime);
        RestartPair(other: 1, Second.Disk);

        Write(3);

        AssertAllHave(1, 3);
    }

    private void DropThird()
    {
        Crash(Third);
        Cluster.RunUntil(() => Cluster.Map.Home.Members.Count(Cluster.Map.Home.IsInSync) == 2, "the third node stays in sync");
    }

    // Of the first two nodes, one reports its data as lost, and the other gets the given disk.
    private void RestartPair(int other, InMemoryFileSystem disk)
    {
        Crash(First, Second);
        Cluster.Servers[1 - other].Disk.DeleteFile($"{SimulatedServer.DataPath}/DIRECTORY_ID");
        Cluster.Servers[other].Disk = disk;
        Start(First, Second);
    }

    private void AssertNoneServesFor(TimeSpan duration)
    {
        Cluster.Run(duration, IsAnyServing);
        Assert.That(IsAnyServing(), Is.False, "A node serves without an acknowledged write.");

        bool IsAnyServing() => Cluster.Servers.Any(server => server.Running is { TakesWrites: true } or { Member.StaleReason: null });
    }
}
