using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Cluster.Tests.Simulation.Voting;
using Tsdb.Storage;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Simulated servers with in-memory disks, an in-memory network and a shared clock. Random choices are seeded.</summary>
internal sealed class SimulatedCluster : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3); // in simulated time

    private readonly SimulatedClock _clock = new();
    private volatile Exception? _failure;

    /// <summary>Creates and starts the servers, and waits until all replicas are in sync.</summary>
    /// <param name="count">The number of servers.</param>
    /// <param name="seed">The seed.</param>
    /// <param name="isSharded">True to form shard groups of three; otherwise the servers after the third are gateways.</param>
    /// <param name="storage">The storage settings, apart from the sizes.</param>
    /// <param name="hasSkewedClocks">True to set each server's clock wrong by up to 2 h.</param>
    /// <param name="beforeJoin">Called before the first start of each server.</param>
    /// <param name="starts">False to leave the servers stopped.</param>
    public SimulatedCluster(
        int count, int seed, bool isSharded = false, StorageOptions? storage = null, bool hasSkewedClocks = false,
        Action<SimulatedCluster, int>? beforeJoin = null, bool starts = true)
    {
        (Seed, IsSharded, Storage, HasSkewedClocks) = (seed, isSharded, storage ?? new StorageOptions(), hasSkewedClocks);
        Log = new SimulationLog(_clock);
        Network = new SimulatedNetwork(Time, seed);
        Raft = new SimulatedRaft(Network, seed);
        using var authority = ClusterAuthority.Create(Time.GetUtcNow());
        Servers = [.. Enumerable.Range(1, count).Select(number => new SimulatedServer(this, number, authority))];
        if (!starts)
        {
            return;
        }

        foreach ((int index, SimulatedServer server) in Servers.Index())
        {
            beforeJoin?.Invoke(this, index);
            server.Start();
            RunUntil(() => server.Running is not null, $"{server.Address} does not start");
        }

        RunUntil(IsHealthy, "not every replica is in sync");
    }

    public int Seed { get; }

    public bool IsSharded { get; }

    public bool HasSkewedClocks { get; }

    /// <summary>The storage settings of the servers that start from now on.</summary>
    public StorageOptions Storage { get; set; }

    public TimeProvider Time => _clock.Time;

    /// <summary>The simulated time since the start.</summary>
    public TimeSpan Elapsed => _clock.Elapsed;

    public SimulatedNetwork Network { get; }

    /// <summary>The simulated Raft group that commits shard maps.</summary>
    public SimulatedRaft Raft { get; }

    public IReadOnlyList<SimulatedServer> Servers { get; }

    /// <summary>The servers that store samples.</summary>
    public IReadOnlyList<SimulatedServer> DataNodes => IsSharded ? Servers : [.. Servers.Take(ShardGroup.MaxMembers)];

    /// <summary>The newest committed map.</summary>
    public ShardMap Map => Raft.Newest;

    /// <summary>The server that the newest map names as the primary.</summary>
    public SimulatedServer Primary => ServerOf(Map.Home.Primary!);

    public SimulationLog Log { get; }

    public SimulatedServer ServerOf(Member member) => Servers.Single(server => server.Address == member.Address);

    /// <summary>Records an invariant violation, which ends the simulation.</summary>
    public void Fail(Exception failure)
    {
        Log.Add(failure.ToString());
        _failure ??= failure;
    }

    /// <summary>Advances time.</summary>
    /// <param name="duration">The time to advance.</param>
    /// <param name="isDone">Ends the run early.</param>
    public void Run(TimeSpan duration, Func<bool>? isDone = null)
    {
        _clock.RunUntil(() => _failure is not null || isDone?.Invoke() == true, duration);
        ThrowFailure();
    }

    /// <summary>Advances time until a condition holds, and fails the test on timeout.</summary>
    public void RunUntil(Func<bool> condition, string failureMessage)
    {
        bool holds = _clock.RunUntil(() => _failure is not null || condition(), WaitTimeout);
        ThrowFailure();
        Assert.That(holds, $"After {WaitTimeout.TotalMinutes} minutes {failureMessage}.\n{Describe()}");
    }

    /// <summary>Advances time until a task completes.</summary>
    public T RunUntil<T>(Task<T> task, string failureMessage)
    {
        RunUntil(() => task.IsCompleted, failureMessage);
        return task.GetAwaiter().GetResult();
    }

    /// <summary>Clears all faults, and waits until every server is running, has the newest map and is in sync.</summary>
    public void Heal()
    {
        Network.Heal();
        foreach (SimulatedServer server in Servers)
        {
            server.Disk.BeforeCall = null;
            server.Start();
        }

        TimeSpan deadline = Elapsed + WaitTimeout;
        do
        {
            Assert.That(Elapsed, Is.LessThan(deadline), "A server still returns warnings.");
            RunUntil(IsHealthy, "the cluster has not recovered");
        }
        while (!RunUntil(AreReadableAsync(), "a server cannot be read") || !IsHealthy());
    }

    /// <summary>Stops all servers.</summary>
    public void Dispose()
    {
        foreach (SimulatedServer server in Servers)
        {
            server.Crash(default, seed: 0);
        }

        _clock.RunUntil(() => Servers.All(server => server.Ended.IsCompleted), WaitTimeout);
        Raft.Dispose();
        _clock.Dispose();
    }

    // A block is repaired once a read has found its corruption.
    private async Task<bool> AreReadableAsync()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(100), Time);
        bool[] readable = await Task.WhenAll(
            DataNodes.Select(async server => server.Running is { } running && await running.TryReadAsync([]) is not null));
        return readable.All(isReadable => isReadable);
    }

    private bool IsHealthy()
    {
        ShardMap map = Map;
        return map.Views.Sum(group => group.Members.Count(group.IsInSync)) == DataNodes.Count
            && map.SpreadVoters(_ => true) == map && Raft.ListVoters().ToHashSet().SetEquals(map.Voters.Select(voter => voter.Address))
            && Servers.All(server => server.Running?.Member is { NotReadyReason: null } member && member.Map.Version == map.Version);
    }

    private string Describe()
    {
        ShardMap map = Map;
        IEnumerable<string> inSync =
            map.Views.SelectMany(group => group.Members, (group, member) => $"{member.Number.Value} in sync: {group.IsInSync(member)}");
        string[] states =
        [
            $"Map {map.Version} has {string.Join(", ", inSync)}",
            .. map.Moves.Select(move => move.ToString()),
            .. Servers.Select(server =>
                $"{server.Address} {(server.Running?.Member is { } member ? $"has map {member.Map.Version}. {member.NotReadyReason}" : "is down")}"),
        ];
        return string.Join('\n', states);
    }

    private void ThrowFailure()
    {
        if (_failure is { } failure)
        {
            throw new InvalidOperationException(failure.Message, failure);
        }
    }
}
