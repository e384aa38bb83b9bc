using Tsdb.Cluster.Following;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Specific fault sequences that random simulation rarely produces, on 3 simulated nodes. The first node starts as the primary.</summary>
[NonParallelizable]
public sealed class ScenarioTests
{
    private SimulatedCluster _cluster = null!;

    private SimulatedServer First => _cluster.Servers[0];

    private SimulatedServer Second => _cluster.Servers[1];

    private SimulatedServer Third => _cluster.Servers[2];

    [SetUp]
    public void Start()
    {
        _cluster = new SimulatedCluster(3, seed: 1);
        Write(1);
    }

    [TearDown]
    public void Stop()
    {
        if (TestContext.CurrentContext.Result.FailCount > 0 || TestContext.CurrentContext.Result.Message?.Length > 0)
        {
            TestContext.Out.WriteLine(string.Join('\n', _cluster.Log.Last(100)));
        }

        _cluster.Dispose();
    }

    [Test]
    public void ReplicaCrashes_AfterItsStartFoundACorruptStateFile_IsStillRepaired()
    {
        _cluster.RunUntil(Second.Running!.Database!.CompactAsync().ContinueWith(_ => true, TaskScheduler.Default), "a compaction hangs");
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
        _cluster.RunUntil(() => Second.Disk != disk, "the start is not interrupted");

        AssertAllHave(1);
        Assert.That(CountLines("Starting a full resync: an interrupted start"), Is.EqualTo(1));
    }

    [Test]
    public void PrimaryLosesPower_WithAnUnsentWrite_ReplicasGetItWithoutAnotherWrite()
    {
        Array.ForEach([Second, Third], replica => _cluster.Network.Cut(First.Address, replica.Address));
        _ = First.Running!.TryChangeAsync(database => WriteAsync(database, 2));
        _cluster.Run(TimeSpan.FromSeconds(0.1));
        First.Crash(CrashSurvivors.SyncedOnly, seed: 1);
        _cluster.Run(TimeSpan.FromSeconds(0.1));
        _cluster.Network.Heal();
        _cluster.Run(TimeSpan.FromSeconds(1.2));
        _cluster.Heal();
        _cluster.Run(SimulatedNetwork.ConnectionTimeout);

        AssertAllHave(1, 2);
    }

    [Test]
    public void PrimaryReturns_WithAnUnacknowledgedWriteAndDeletion_TruncatesThemWithoutAResync()
    {
        Crash(Second, Third);
        _ = First.Running!.TryChangeAsync(database => Task.WhenAll(WriteAsync(database, 2), database.DeleteAsync([Metric], new TimeRange(1, 1))));
        _cluster.Run(TimeSpan.FromMilliseconds(200));
        Assert.That(_cluster.RunUntil(First.Running.TryReadAsync(Metric), "no response")!.Values, Is.EqualTo((double[])[2]));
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
        _cluster.Run(TimeSpan.FromSeconds(2));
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
            _cluster.Run(TimeSpan.FromSeconds(2));
            Write(1); // the replicas save this position, and no other within 1 s
            SimulatedServer primary = _cluster.Primary;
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
        _cluster.Run(TimeSpan.FromSeconds(2));
        Write(2);
        SimulatedServer reverted = _cluster.Servers[3 - intact];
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
        _cluster.Run(TimeSpan.FromSeconds(2));
        InMemoryFileSystem[] snapshots = [First.Disk.Crash(CrashSurvivors.Everything), Second.Disk.Crash(CrashSurvivors.Everything)];
        Write(2);
        _cluster.Run(TimeSpan.FromSeconds(4));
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
            Restart(primary = _cluster.Primary);
            snapshot = primary.Disk.Crash(CrashSurvivors.Everything);
        }
        while (Restart(primary) != Restart(primary) || _cluster.Primary != primary);

        Write(2);
        Crash(First, Second, Third);
        primary.Disk = snapshot;

        AssertAllHave(1, 2);
        Assert.That(CountLines("The primary lacks acknowledged writes"), Is.Zero);

        uint Restart(SimulatedServer first)
        {
            Crash(First, Second, Third);
            Start(first);
            _cluster.RunUntil(() => first.Running is not null, "the node does not start");
            _cluster.Heal();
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
        Assert.That(_cluster.Primary, Is.SameAs(Second));
        Crash(Second, Third);
        Second.Disk = snapshot;
        Start(Second);
        _cluster.RunUntil(() => Second.Running is not null, "the node does not start");
        First.Disk.BeforeCall = null;
        _cluster.Run(TimeSpan.FromSeconds(15));

        AssertAllHave(1, 2, 3);
        Assert.That(_cluster.Primary, Is.SameAs(Third));
    }

    [Test]
    public void LaterTermFromRelease020_AfterUpgrade_WinsOverEarlierTermFromCurrentRelease()
    {
        _cluster.Run(TimeSpan.FromSeconds(2));
        Crash(First);
        Write(2);
        _cluster.Run(TimeSpan.FromSeconds(2));
        Crash(Second, Third);
        foreach (SimulatedServer server in (SimulatedServer[])[Second, Third])
        {
            var directory = new ClusterDirectory(server.Disk, SimulatedServer.DataPath);
            NodeRole role = NodeRole.TryRead(directory)!;
            (role with { Term = role.Term >> 16, Trail = [.. role.Trail.Select(mapping => mapping with { Term = 0 }).TakeLast(1)] }).Write(directory);
        }

        AssertAllHave(1, 2);
        Assert.That(_cluster.Primary, Is.Not.SameAs(First));
    }

    [Test]
    public void ReplicaIsDownForMinutes_ThenThePrimaryIsLost_ItCatchesUpWithoutAResync()
    {
        _cluster.Run(TimeSpan.FromSeconds(2));
        int resyncs = CountLines("Full resync");
        Crash(Third);
        for (int second = 0; second < 75; second++)
        {
            Write(2);
            _cluster.Run(TimeSpan.FromSeconds(1));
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
        _cluster.Run(TimeSpan.FromSeconds(20));

        AssertAllHave(1, 2);
        Assert.That(_cluster.Primary, Is.SameAs(Third));
    }

    [Test]
    public void LastReplicaStalls_ThenThePrimaryIsLost_TheReplicaTakesOver()
    {
        Crash(Third);
        Write(2);
        _cluster.Network.Cut(First.Address, Second.Address);
        _ = First.Running!.TryChangeAsync(database => WriteAsync(database, 2));
        _cluster.Run(TimeSpan.FromSeconds(4));
        Crash(First);
        Start(Third);

        Write(3);

        Assert.That(_cluster.Primary, Is.SameAs(Second));
        AssertAllHave(1, 2, 3);
    }

    [Test]
    public void PrimaryDiskIsFull_WritesResumeWithinTenSeconds()
    {
        FillDisk(First);
        TimeSpan before = _cluster.Elapsed;

        Write(2);

        Assert.That(_cluster.Elapsed - before, Is.LessThan(TimeSpan.FromSeconds(10)));
        Assert.That(First.Running!.Member.NotReadyReason, Is.Not.Null);
        AssertAllHave(1, 2);
    }

    [Test]
    public void CloneStarts_WhileTheOriginalIsUnreachable_TheOriginalStopsServing()
    {
        var clone = new SimulatedServer(Third, "127.0.1.3:1000");
        Array.ForEach([First, Second], other => _cluster.Network.Cut(other.Address, Third.Address));
        clone.Start();
        _cluster.RunUntil(() => clone.Running is not null, "the clone does not start");

        _cluster.Network.Heal();

        _cluster.RunUntil(() => Third.Running!.Member.StaleReason?.Contains(clone.Address, StringComparison.Ordinal) == true, "the original still serves");
        clone.Crash(default, seed: 0);
        _cluster.RunUntil(() => clone.Ended.IsCompleted, "the clone does not stop");
    }

    [Test]
    public void NodeRestartsWithoutAQuorum_OpensItsDataWithAWarning()
    {
        Crash(First, Second, Third);
        Start(Second);

        _cluster.RunUntil(
            () => Second.Running?.Member.StaleReason?.StartsWith("No quorum", StringComparison.Ordinal) == true, "quorum loss is not reported");

        Assert.That(Second.Running!.Database!.Statistics.HeadSamples, Is.EqualTo(1));
    }

    [Test]
    public void AllInSyncNodesLoseTheirData_WritesWaitForAForcedRecovery()
    {
        Assert.That(() => Recover(Third, acceptsLoss: true), Throws.TypeOf<ClusterException>().With.Message.Contains("nothing to recover"));
        _cluster.Run(TimeSpan.FromSeconds(2));
        Crash(Third);
        Write(2);
        Crash(First, Second);
        Array.ForEach([First, Second], server => server.Disk.DeleteFile($"{SimulatedServer.DataPath}/DIRECTORY_ID"));
        Start(First, Second, Third);
        _cluster.Run(TimeSpan.FromSeconds(20));
        Assert.That(_cluster.Servers.Select(server => server.Running!.Member.StaleReason), Has.None.Null);

        Assert.That(Recover(Third, acceptsLoss: false).MayLose, Does.StartWith("This node is out of sync: writes acknowledged after 2026-01-01"));
        Assert.That(Recover(Third, acceptsLoss: true).Removed, Is.Empty);
        Write(3);

        AssertAllHave(1, 3);
        Assert.That(First.Disk.DirectoryExists($"{SimulatedServer.DataPath}/cluster/former/wal"), "It may hold writes that the new primary lacks.");
    }

    private static LabelMatcher[] Metric => [new LabelMatcher(MatchType.Equal, "__name__", "m")];

    private static Task WriteAsync(TimeSeriesDatabase database, int value)
    {
        var batch = new SampleBatch();
        batch.Add(LabelSet.OfMetric("m"), value, value);
        return database.WriteAsync(batch).AsTask();
    }

    private static void Crash(params SimulatedServer[] servers) => Array.ForEach(servers, server => server.Crash(CrashSurvivors.SyncedOnly, seed: 0));

    private static void FillDisk(SimulatedServer server) =>
        server.Disk.BeforeCall = (call, path) => _ = call is FileCall.Write or FileCall.CreateFile ? throw new DiskFullException(path) : 0;

    private static void Start(params SimulatedServer[] servers) => Array.ForEach(servers, server => server.Start());

    private RecoveryPlan Recover(SimulatedServer server, bool acceptsLoss) =>
        _cluster.RunUntil(server.Running!.Member.RecoverAsync(acceptsLoss, CancellationToken.None), "the recovery does not finish");

    private int CountLines(string text) => _cluster.Log.Last(int.MaxValue).Count(line => line.Contains(text, StringComparison.Ordinal));

    private void Write(int value)
    {
        _cluster.RunUntil(RetryAsync(), "the write is not acknowledged");

        async Task<bool> RetryAsync()
        {
            while (_cluster.Primary.Running is not { } primary || await primary.TryChangeAsync(database => WriteAsync(database, value)) is null)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), _cluster.Time);
            }

            return true;
        }
    }

    private void AssertAllHave(params double[] values)
    {
        _cluster.Heal();
        _cluster.Run(TimeSpan.FromSeconds(1));
        foreach (SimulatedServer server in _cluster.Servers)
        {
            Assert.That(_cluster.RunUntil(server.Running!.TryReadAsync(Metric), "no response")!.Values, Is.EqualTo(values), server.Address);
        }
    }
}
