using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Cluster.Tests.Simulation.Voting;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Servers with disks in memory, a network between them, and one clock. A seed decides all chances.</summary>
internal sealed class SimulatedCluster : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3); // of its own clock

    private readonly SimulatedClock _clock = new();
    private volatile Exception? _failure;

    /// <summary>Makes the machines and starts the first servers, until all that hold samples are in sync.</summary>
    public SimulatedCluster(int count, int seed)
    {
        Seed = seed;
        Log = new SimulationLog(_clock);
        Network = new SimulatedNetwork(Time, seed);
        Votes = new SimulatedVotes(Network, seed);
        using var authority = ClusterAuthority.Create(Time.GetUtcNow());
        Servers = [.. Enumerable.Range(1, count).Select(number => new SimulatedServer(this, number, authority))];
        foreach (SimulatedServer server in Servers)
        {
            server.Start();
            RunUntil(() => server.Running is not null, $"{server.Address} does not start");
        }

        RunUntil(IsWhole, "not every replica is in sync");
    }

    /// <summary>Decides all chances.</summary>
    public int Seed { get; }

    /// <summary>The clock of all servers.</summary>
    public TimeProvider Time => _clock.Time;

    /// <summary>How long it has run, by this clock.</summary>
    public TimeSpan Elapsed => _clock.Elapsed;

    /// <summary>What is between them.</summary>
    public SimulatedNetwork Network { get; }

    /// <summary>Decides maps.</summary>
    public SimulatedVotes Votes { get; }

    /// <summary>The machines.</summary>
    public IReadOnlyList<SimulatedServer> Servers { get; }

    /// <summary>The server that the newest map names as the primary.</summary>
    public SimulatedServer Primary => Servers.Single(server => server.Address == Votes.History[^1].Primary!.Address);

    /// <summary>What happened.</summary>
    public SimulationLog Log { get; }

    /// <summary>Notes what must not happen; it ends the simulation.</summary>
    public void Fail(Exception failure)
    {
        Log.Add(failure.ToString());
        _failure ??= failure;
    }

    /// <summary>Lets time pass.</summary>
    public void Run(TimeSpan duration)
    {
        _clock.RunUntil(() => _failure is not null, duration);
        ThrowFailure();
    }

    /// <summary>Lets time pass until something holds that has to come to hold.</summary>
    public void RunUntil(Func<bool> condition, string complaint)
    {
        bool holds = _clock.RunUntil(() => _failure is not null || condition(), Patience);
        ThrowFailure();
        Assert.That(holds, $"After {Patience.TotalMinutes} minutes {complaint}.\n{Describe()}");
    }

    /// <summary>Lets time pass until a task is done.</summary>
    public T RunUntil<T>(Task<T> task, string complaint)
    {
        RunUntil(() => task.IsCompleted, complaint);
        return task.GetAwaiter().GetResult();
    }

    /// <summary>Ends all faults, and waits until every server runs, knows the newest map, and has all that it should have.</summary>
    public void Heal()
    {
        Network.Heal();
        foreach (SimulatedServer server in Servers)
        {
            server.Disk.BeforeCall = null;
            server.Start();
        }

        do
        {
            RunUntil(IsWhole, "the cluster has not recovered");
        }
        while (!RunUntil(AreReadableAsync(), "a server cannot be read") || !IsWhole());
    }

    /// <summary>Ends all servers.</summary>
    public void Dispose()
    {
        foreach (SimulatedServer server in Servers)
        {
            server.Crash(default, seed: 0);
        }

        _clock.RunUntil(() => Servers.All(server => server.Ended.IsCompleted), Patience);
        Votes.Dispose();
        _clock.Dispose();
    }

    // A block is repaired once a read has found its corruption.
    private async Task<bool> AreReadableAsync()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(100), Time);
        bool[] readable = await Task.WhenAll(
            Servers.Take(3).Select(async server => server.Running is { } running && await running.TryReadAsync([]) is not null));
        return readable.All(isReadable => isReadable);
    }

    private bool IsWhole()
    {
        ShardMap map = Votes.History[^1];
        ReplicaSet copies = map.Shards[0].ReplicaSet;
        return copies.Count == Math.Min(Servers.Count, 3)
            && Enumerable.Range(0, copies.Count).All(i => copies.IsInSync(copies[i]))
            && Servers.All(server => server.Running?.Member is { NotReadyReason: null } member && member.Map.Version == map.Version);
    }

    private string Describe()
    {
        ShardMap map = Votes.History[^1];
        ReplicaSet copies = map.Shards[0].ReplicaSet;
        IEnumerable<string> inSync = Enumerable.Range(0, copies.Count).Select(i => $"{copies[i].Value} in sync: {copies.IsInSync(copies[i])}");
        string[] states =
        [
            $"Map {map.Version} has {string.Join(", ", inSync)}",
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
