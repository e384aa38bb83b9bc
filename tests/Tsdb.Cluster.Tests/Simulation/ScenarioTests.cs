using Tsdb.Cluster.Following;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Model.Time;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Specific fault sequences that random simulation rarely produces.</summary>
[NonParallelizable]
public sealed class ScenarioTests : ScenarioFixture
{
    [Test]
    public void ReplicaCrashes_AfterItsStartFoundACorruptStateFile_IsStillRepaired()
    {
        Cluster.RunUntil(Second.Running!.Database!.CompactAsync().ContinueWith(_ => true, TaskScheduler.Default), "a compaction hangs");
        Second.Crash(CrashSurvivors.Everything, seed: 1);
        Second.Disk.WriteAllBytes("/data/STATE", [1]);
        InMemoryFileSystem disk = Second.Disk;
        int opened = CountLines("Opened /data");
        disk.BeforeCall = (_, path) =>
        {
            if (path.Contains("role.json", StringComparison.Ordinal) && CountLines("Opened /data") > opened)
            {
                Second.Crash(CrashSurvivors.Everything, seed: 1);
            }
        };
        Second.Start();
        Cluster.RunUntil(() => Second.Disk != disk, "the start is not interrupted");

        AssertAllHave(1);
        Assert.That(CountLines("Starting a full resync: an interrupted start"), Is.EqualTo(1));
    }

    [Test]
    public void PrimaryLosesPower_WithAnUnsentWrite_ReplicasGetItWithoutAnotherWrite()
    {
        Array.ForEach([Second, Third], replica => Cluster.Network.Cut(First.Address, replica.Address));
        _ = First.Running!.TryChangeAsync(database => WriteAsync(database, 2));
        Cluster.Run(TimeSpan.FromSeconds(0.1));
        First.Crash(CrashSurvivors.SyncedOnly, seed: 1);
        Cluster.Run(TimeSpan.FromSeconds(0.1));
        Cluster.Network.Heal();
        Cluster.Run(TimeSpan.FromSeconds(1.2));
        Cluster.Heal();
        Cluster.Run(SimulatedNetwork.ConnectionTimeout);

        AssertAllHave(1, 2);
    }

    [Test]
    public void PrimaryReturns_WithAnUnacknowledgedWriteAndDeletion_TruncatesThemWithoutAResync()
    {
        Crash(Second, Third);
        _ = First.Running!.TryChangeAsync(database => Task.WhenAll(WriteAsync(database, 2), database.DeleteAsync([Metric], new TimeRange(1, 1))));
        Cluster.Run(TimeSpan.FromMilliseconds(200));
        Assert.That(Cluster.RunUntil(First.Running.TryReadAsync(Metric), "no response")!.Values, Is.EqualTo((double[])[2]));
        Crash(First);
        Start(Second, Third);
        Write(3);
        int resyncs = CountLines("Full resync");

        AssertAllHave(1, 3);
        Assert.That(CountLines("Full resync"), Is.EqualTo(resyncs));
    }

    [Test]
    public void PrimaryIsReverted_ByItsLastWriteInAPowerLoss_AReplicaTakesOver()
    {
        Cluster.Run(TimeSpan.FromSeconds(2));
        InMemoryFileSystem snapshot = First.Disk.Crash(CrashSurvivors.Everything);
        Write(2);
        Crash(First, Second, Third);
        First.Disk = snapshot;

        AssertAllHave(1, 2);
    }

    [Test]
    public void PrimaryIsReverted_AndRestartsBeforeTheReplicasSaveTheirPositions_AReplicaTakesOver()
    {
        for (int value = 2; value < 5; value++)
        {
            Cluster.Run(TimeSpan.FromSeconds(2));
            Write(1); // the replicas save this position, and no other within 1 s
            SimulatedServer primary = Cluster.Primary;
            InMemoryFileSystem snapshot = primary.Disk.Crash(CrashSurvivors.Everything);
            Write(value);
            Crash(primary);
            primary.Disk = snapshot;

            AssertAllHave([.. Enumerable.Range(1, value).Select(expected => (double)expected)]);
        }

        Assert.That(CountLines("The primary lacks acknowledged writes"), Is.Zero);
    }

    [TestCase(1)]
    [TestCase(2)]
    public void OnlyOneReplicaIsIntact_AfterAPowerLoss_ItKnowsItsLastAcknowledgedWrite(int intact)
    {
        Cluster.Run(TimeSpan.FromSeconds(2));
        Write(2);
        SimulatedServer reverted = Cluster.Servers[3 - intact];
        InMemoryFileSystem snapshot = reverted.Disk.Crash(CrashSurvivors.Everything);
        Write(3);
        Crash(First, Second, Third);
        reverted.Disk = snapshot;
        First.Disk.DeleteFile($"{SimulatedServer.DataPath}/DIRECTORY_ID");

        AssertAllHave(1, 2, 3);
    }

    [Test]
    public void TwoNodesAreReverted_AndTheIntactOneReturnsLate_ItsAcknowledgedWritesAreMerged()
    {
        Cluster.Run(TimeSpan.FromSeconds(2));
        InMemoryFileSystem[] snapshots = [First.Disk.Crash(CrashSurvivors.Everything), Second.Disk.Crash(CrashSurvivors.Everything)];
        Write(2);
        Cluster.Run(TimeSpan.FromSeconds(4));
        Crash(First, Second, Third);
        (First.Disk, Second.Disk) = (snapshots[0], snapshots[1]);
        Start(First, Second);
        Write(3);

        AssertAllHave(1, 2, 3);
        Assert.That(Third.Disk.DirectoryExists($"{SimulatedServer.DataPath}/cluster/former/wal"));
    }

    [Test]
    public void PrimaryIsReverted_AcrossARestartInTheSameEpoch_AReplicaTakesOver()
    {
        // A restart can cause a failover, which changes the epoch: the setup is then repeated with the new primary.
        SimulatedServer primary;
        InMemoryFileSystem snapshot;
        int attempts = 0;
        do
        {
            Assert.That(++attempts, Is.LessThan(10), "Every restart caused a failover.");
            Restart(primary = Cluster.Primary);
            snapshot = primary.Disk.Crash(CrashSurvivors.Everything);
        }
        while (Restart(primary) != Restart(primary) || Cluster.Primary != primary);

        Write(2);
        Crash(First, Second, Third);
        primary.Disk = snapshot;

        AssertAllHave(1, 2);
        Assert.That(CountLines("The primary lacks acknowledged writes"), Is.Zero);

        uint Restart(SimulatedServer first)
        {
            Crash(First, Second, Third);
            Start(first);
            Cluster.RunUntil(() => first.Running is not null, "the node does not start");
            Cluster.Heal();
            return first.Running!.Member.Map.Home.Epoch;
        }
    }

    [Test]
    public void PrimaryIsReverted_BehindAnOutOfSyncNode_HandsOverToTheInSyncReplica()
    {
        InMemoryFileSystem snapshot = Second.Disk.Crash(CrashSurvivors.Everything);
        Write(2);
        FillDisk(First);
        Write(3);
        Assert.That(Cluster.Primary, Is.SameAs(Second));
        Crash(Second, Third);
        Second.Disk = snapshot;
        Start(Second);
        Cluster.RunUntil(() => Second.Running is not null, "the node does not start");
        First.Disk.BeforeCall = null;
        Cluster.Run(TimeSpan.FromSeconds(15));

        AssertAllHave(1, 2, 3);
        Assert.That(Cluster.Primary, Is.SameAs(Third));
    }

    [Test]
    public void LaterTermFromRelease020_AfterUpgrade_WinsOverEarlierTermFromCurrentRelease()
    {
        Cluster.Run(TimeSpan.FromSeconds(2));
        Crash(First);
        Write(2);
        Cluster.Run(TimeSpan.FromSeconds(2));
        Crash(Second, Third);
        foreach (SimulatedServer server in (SimulatedServer[])[Second, Third])
        {
            var directory = new ClusterDirectory(server.Disk, SimulatedServer.DataPath);
            NodeRole role = NodeRole.TryRead(directory)!;
            (role with { Term = role.Term >> 16, Trail = [.. role.Trail.Select(mapping => mapping with { Term = 0 }).TakeLast(1)] }).Write(directory);
        }

        AssertAllHave(1, 2);
        Assert.That(Cluster.Primary, Is.Not.SameAs(First));
    }

    [Test]
    public void ReplicaIsDownForMinutes_ThenThePrimaryIsLost_ItCatchesUpWithoutAResync()
    {
        Cluster.Run(TimeSpan.FromSeconds(2));
        int resyncs = CountLines("Full resync");
        Crash(Third);
        for (int second = 0; second < 75; second++)
        {
            Write(2);
            Cluster.Run(TimeSpan.FromSeconds(1));
        }

        Crash(First);
        Start(Third);
        Write(3);

        AssertAllHave(1, 2, 3);
        Assert.That(CountLines("Full resync"), Is.EqualTo(resyncs));
    }

    [Test]
    public void TwoNodesAreReverted_AndTheIntactOneIsSlowToStart_ItBecomesThePrimary()
    {
        InMemoryFileSystem[] snapshots = [First.Disk.Crash(CrashSurvivors.Everything), Second.Disk.Crash(CrashSurvivors.Everything)];
        Write(2);
        Crash(First, Second, Third);
        (First.Disk, Second.Disk) = (snapshots[0], snapshots[1]);
        Start(First, Second);
        Cluster.Run(TimeSpan.FromSeconds(20));

        AssertAllHave(1, 2);
        Assert.That(Cluster.Primary, Is.SameAs(Third));
    }

    [Test]
    public void LastReplicaStalls_ThenThePrimaryIsLost_TheReplicaTakesOver()
    {
        Crash(Third);
        Write(2);
        Cluster.Network.Cut(First.Address, Second.Address);
        _ = First.Running!.TryChangeAsync(database => WriteAsync(database, 2));
        Cluster.Run(TimeSpan.FromSeconds(4));
        Crash(First);
        Start(Third);

        Write(3);

        Assert.That(Cluster.Primary, Is.SameAs(Second));
        AssertAllHave(1, 2, 3);
    }

    [Test]
    public void PrimaryDiskIsFull_WritesResumeWithinTenSeconds()
    {
        FillDisk(First);
        TimeSpan before = Cluster.Elapsed;

        Write(2);

        Assert.That(Cluster.Elapsed - before, Is.LessThan(TimeSpan.FromSeconds(10)));
        Assert.That(First.Running!.Member.NotReadyReason, Is.Not.Null);
        AssertAllHave(1, 2);
    }

    [Test]
    public void CloneStarts_WhileTheOriginalIsUnreachable_TheOriginalStopsServing()
    {
        var clone = new SimulatedServer(Third, "127.0.1.3:1000");
        Array.ForEach([First, Second], other => Cluster.Network.Cut(other.Address, Third.Address));
        clone.Start();
        Cluster.RunUntil(() => clone.Running is not null, "the clone does not start");

        Cluster.Network.Heal();

        Cluster.RunUntil(() => Third.Running!.Member.StaleReason?.Contains(clone.Address, StringComparison.Ordinal) == true, "the original still serves");
        clone.Crash(default, seed: 0);
        Cluster.RunUntil(() => clone.Ended.IsCompleted, "the clone does not stop");
    }

    [Test]
    public void NodeRestartsWithoutAQuorum_OpensItsDataWithAWarning()
    {
        Crash(First, Second, Third);
        Start(Second);

        Cluster.RunUntil(
            () => Second.Running?.Member.StaleReason?.StartsWith("No quorum", StringComparison.Ordinal) == true, "quorum loss is not reported");

        Assert.That(Second.Running!.Database!.Statistics.HeadSamples, Is.EqualTo(1));
    }

    [Test]
    public void AllInSyncNodesLoseTheirData_WritesWaitForAForcedRecovery()
    {
        Assert.That(() => Recover(Third, acceptsLoss: true), Throws.TypeOf<ClusterException>().With.Message.Contains("nothing to recover"));
        Cluster.Run(TimeSpan.FromSeconds(2));
        Crash(Third);
        Write(2);
        Crash(First, Second);
        Array.ForEach([First, Second], server => server.Disk.DeleteFile($"{SimulatedServer.DataPath}/DIRECTORY_ID"));
        Start(First, Second, Third);
        Cluster.Run(TimeSpan.FromSeconds(20));
        Assert.That(Cluster.Servers.Select(server => server.Running!.Member.StaleReason), Has.None.Null);

        Assert.That(Recover(Third, acceptsLoss: false).MayLose, Does.StartWith("This node is out of sync: writes acknowledged after 2026-01-01"));
        Assert.That(Recover(Third, acceptsLoss: true).Removed, Is.Empty);
        Write(3);

        AssertAllHave(1, 3);
        Assert.That(First.Disk.DirectoryExists($"{SimulatedServer.DataPath}/cluster/former/wal"), "It may hold writes that the new primary lacks.");
    }
}
