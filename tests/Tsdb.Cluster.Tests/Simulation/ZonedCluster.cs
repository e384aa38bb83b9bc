using Tsdb.Cluster.Membership;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>A simulated, sharded cluster with zones, and the blocking calls of its client and its operator.</summary>
internal sealed class ZonedCluster : IDisposable
{
    private const long DiskBytes = 1 << 16;

    private readonly LabelSet[] _series = [.. Enumerable.Range(0, 40).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];
    private readonly List<(LabelSet Series, long TimestampNs)> _acknowledged = [];
    private long _timeNs;

    /// <summary>Forms the cluster, and gives 128 virtual shards to each further group.</summary>
    /// <param name="members">In join order, each as its zone and its group, such as "a1".</param>
    /// <param name="seed">The seed.</param>
    /// <param name="beforeJoin">Called before the first start of each server.</param>
    public ZonedCluster(string[] members, int seed, Action<SimulatedCluster, int>? beforeJoin = null)
    {
        Inner = new SimulatedCluster(members.Length, seed, isSharded: true, beforeJoin: (cluster, index) =>
        {
            (cluster.Servers[index].Zone, cluster.Servers[index].Group) = (members[index][..1], members[index][1..]);
            beforeJoin?.Invoke(cluster, index);
        });
        for (int i = 1; i < Inner.Map.Groups.Length; i++)
        {
            Move($"{128 * i}-{(128 * i) + 127}", Inner.Map.Groups[i].Name);
        }

        Inner.RunUntil(() => Inner.Map.Views.All(group => group.Owned.Count > 0), "the moves do not end");
        Assert.That(WritesWithin(TimeSpan.FromSeconds(30)));
    }

    public SimulatedCluster Inner { get; }

    /// <summary>The first server that is running.</summary>
    public RunningServer Any => Inner.Servers.Select(server => server.Running).First(running => running is not null)!;

    public ClusterStatus Status => Inner.RunUntil(Any.Member.ReadStatusAsync(CancellationToken.None), "the status hangs");

    public string Problems => string.Join('\n', Status.Missing);

    /// <summary>Sets the share of its disk that a server reports as free.</summary>
    public static void SetFree(SimulatedServer server, double share) => server.Disk.Space = ((long)(share * DiskBytes), DiskBytes);

    public void Move(string shards, string group) =>
        Inner.RunUntil(Any.Member.Commands.MoveAsync(Placement.A.Shards(shards), group, CancellationToken.None), "there is no quorum");

    public void Crash(Func<SimulatedServer, bool> isHit, CrashSurvivors survivors = default) =>
        Inner.Servers.Where(isHit).ToList().ForEach(server => server.Crash(survivors, Inner.Seed));

    /// <summary>Starts all servers again under other addresses.</summary>
    public void ChangeAddresses()
    {
        Crash(_ => true);
        Inner.Servers.ToList().ForEach(server => server.Address += "0");
        Inner.Servers.ToList().ForEach(server => server.Start());
        Inner.RunUntil(() => Inner.Servers.All(server => server.Running is not null), "a server does not start without a quorum");
    }

    public RecoveryPlan Recover(RunningServer server, bool acceptsLoss = true) =>
        Inner.RunUntil(server.Member.RecoverAsync(acceptsLoss, CancellationToken.None), "the recovery hangs");

    /// <summary>Retries a write to all groups, and returns true if it was acknowledged.</summary>
    public bool WritesWithin(TimeSpan limit)
    {
        var batch = new SampleBatch();
        _timeNs++;
        Array.ForEach(_series, series => batch.Add(series, _timeNs, 1));
        for (TimeSpan end = Inner.Elapsed + limit; !TryChange(async database => await database.WriteAsync(batch)); Inner.Run(TimeSpan.FromSeconds(0.5)))
        {
            if (Inner.Elapsed >= end)
            {
                return false;
            }
        }

        _acknowledged.AddRange(_series.Select(series => (series, _timeNs)));
        return true;
    }

    public bool TryChange(Func<TimeSeriesDatabase, Task> change) =>
        Inner.RunUntil(Any.TryRouteAsync<string>(async database => { await change(database); return ""; }), "a change hangs") is not null;

    /// <summary>Returns the series that lack an acknowledged sample.</summary>
    public LabelSet[] FindLost()
    {
        for (TimeSpan end = Inner.Elapsed + TimeSpan.FromMinutes(1); Inner.Elapsed < end; Inner.Run(TimeSpan.FromSeconds(1)))
        {
            var notes = new ReadingNotes();
            Task<LabelSet[]?> reading = Any.TryRouteAsync(database => Task.FromResult<LabelSet[]?>(
                [.. _acknowledged.Except(RunningServer.Read(database, [], notes).Keys).Select(sample => sample.Series).Distinct()]));
            if (Inner.RunUntil(reading, "a read hangs") is { } lost && notes.Warnings.Count == 0)
            {
                return lost;
            }
        }

        throw new InvalidOperationException($"Reads fail or warn. {Problems}");
    }

    public void Dispose() => Inner.Dispose();
}
