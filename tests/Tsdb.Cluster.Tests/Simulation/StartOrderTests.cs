using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Sharding;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Forms clusters whose nodes start in any order, and crash while they join.</summary>
[NonParallelizable]
public sealed class StartOrderTests
{
    private const int SeriesCount = 40;

    private (InMemoryFileSystem Disk, string Path) _whole;
    private (InMemoryFileSystem Disk, string Path)[] _groups;

    [OneTimeSetUp]
    public void BackUp()
    {
        using var cluster = new SimulatedCluster(2, seed: 1, isSharded: true, starts: false);
        cluster.Servers[0].Start();
        cluster.RunUntil(() => cluster.Servers[0].Running is { TakesWrites: true }, "the founder does not start");
        RunningServer first = cluster.Servers[0].Running!;
        var samples = new SampleBatch();
        Enumerable.Range(0, SeriesCount).ToList().ForEach(i => samples.Add(LabelSet.OfMetric("m", ("i", $"{i}")), cluster.Time.GetUtcNow(), 1));
        cluster.RunUntil(first.TryChangeAsync(async database => await database.WriteAsync(samples)), "a write hangs");
        _whole = Snapshot(cluster.Servers[0]);

        cluster.Servers[1].Group = "2";
        cluster.Heal();
        cluster.RunUntil(first.Member.Commands.MoveAsync(A.Shards("896-1023"), "2", CancellationToken.None), "there is no quorum");
        cluster.RunUntil(() => cluster.Map.IsSettled, "the move does not end");
        _groups = [.. cluster.Servers.Select(Snapshot)];

        (InMemoryFileSystem, string) Snapshot(SimulatedServer server)
        {
            ShardSnapshots snapshots = server.Running!.Member.Router.Snapshots;
            string path = cluster.RunUntil(snapshots.CreateLocalAsync(withMemory: true, isForTransfer: false, CancellationToken.None), "a snapshot hangs").Path;
            return (server.Disk.Crash(CrashSurvivors.Everything), path);
        }
    }

    [Test]
    public void Restore_InAnyOrderWithCrashes_EveryReplicaHasItsSamples([Values] bool isSharded, [Range(1, 4)] int seed)
    {
        var random = new Random(seed);
        using var cluster = new SimulatedCluster(isSharded ? 6 : 3, seed, isSharded, starts: false);
        foreach ((int index, SimulatedServer server) in cluster.Servers.Index().Where(node => node.Index % 3 == 0 || seed % 4 == 0))
        {
            Restore(isSharded ? _groups[index / 3] : _whole, server);
        }

        SimulatedServer[] order = [.. cluster.Servers];
        random.Shuffle(order);
        foreach (SimulatedServer server in order)
        {
            server.DropsJoinFlag = true;
            server.CrashBefore(random.Next(1, 300), CrashSurvivors.SyncedOnly, seed);
            server.Start();
            cluster.Run(TimeSpan.FromMilliseconds(random.Next(2000)));
        }

        AssertRestored(cluster);
    }

    [Test]
    public void Restore_AfterEmptyNodesHaveFormedItsGroup_TheyResyncFromIt()
    {
        using var cluster = new SimulatedCluster(6, seed: 1, isSharded: true, starts: false);
        Restore(_groups[0], cluster.Servers[0]);
        Restore(_groups[1], cluster.Servers[5]);
        List<SimulatedServer> early = [.. cluster.Servers.Take(5)];
        early.ForEach(server => server.Start());
        cluster.RunUntil(() => early.TrueForAll(server => server.Running?.Member is { NotReadyReason: null }), "the other nodes are not ready");

        AssertRestored(cluster);
    }

    [Test]
    public void Join_CrashBeforeEachWriteOfItsRegistration_Completes([Values(0, 1)] int index)
    {
        bool hasRole = false;
        for (int step = 1; !hasRole; step++)
        {
            using var cluster = new SimulatedCluster(2, seed: step, starts: false);
            SimulatedServer server = cluster.Servers[index];
            server.DropsJoinFlag = true;
            int remaining = step;
            server.Disk.BeforeCall = (call, _) =>
            {
                if (call == FileCall.Rename && Interlocked.Decrement(ref remaining) == 0)
                {
                    server.Crash(CrashSurvivors.SyncedOnly, seed: 1);
                }
            };
            cluster.Servers.ToList().ForEach(one => one.Start());
            cluster.RunUntil(() => server.IsOff, "the node does not crash");
            hasRole = server.Disk.FileExists($"{SimulatedServer.DataPath}/cluster/role.json");

            cluster.Heal();

            Assert.That(cluster.Map.Members.Select(member => member.Address), Is.EqualTo(cluster.Servers.Select(one => one.Address)));
        }
    }

    [Test]
    public void Founder_WithoutItsInitialNodes_DoesNotServe()
    {
        using var cluster = new SimulatedCluster(2, seed: 1, starts: false);
        SimulatedServer founder = cluster.Servers[0];
        founder.InitialNodes = 2;
        founder.Start();
        cluster.RunUntil(() => founder.Running is not null, "the founder does not start");
        cluster.Run(TimeSpan.FromSeconds(5));

        Assert.That(founder.Running!.TakesWrites, Is.False);
        Assert.That(founder.Running.Member.NotReadyReason, Does.Contain("waits until 2 nodes"));
        Assert.That(
            cluster.RunUntil(founder.Running.Member.ReadStatusAsync(default), "the status hangs").Missing, Is.EqualTo([founder.Running.Member.NotReadyReason]));
        Assert.That(
            () => cluster.RunUntil(founder.Running.Member.RecoverAsync(acceptsLoss: true, default), "the recovery hangs"),
            Throws.TypeOf<ClusterException>().With.Message.Contains("waits until 2 nodes"));
        cluster.Heal();
        Assert.That(founder.Running.TakesWrites);
    }

    private static void AssertRestored(SimulatedCluster cluster)
    {
        cluster.Heal();
        cluster.RunUntil(() => cluster.Map.IsSettled, "the cleanup does not end");
        cluster.Heal();
        Assert.That(cluster.Map.Owners.ShardsOf(default).Count, Is.Zero);
        int[] counts = [.. cluster.Servers.Select(server => RunningServer.Read(server.Running!.Database!, [], new ReadingNotes()).Count)];
        Assert.That(counts, Is.All.Positive);
        Assert.That(counts.Sum(), Is.EqualTo(3 * SeriesCount));
    }

    private static void Restore((InMemoryFileSystem Disk, string Path) backup, SimulatedServer server)
    {
        Copy(backup.Path, SimulatedServer.DataPath);
        server.Disk = server.Disk.Crash(CrashSurvivors.Everything);

        void Copy(string from, string to)
        {
            if (backup.Disk.FileExists(from))
            {
                server.Disk.WriteAllBytes(to, backup.Disk.ReadAllBytes(from));
                return;
            }

            server.Disk.CreateDirectory(to);
            backup.Disk.List(from).ToList().ForEach(name => Copy(Path.Combine(from, name), Path.Combine(to, name)));
            server.Disk.SyncDirectory(to);
        }
    }
}
