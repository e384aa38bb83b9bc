using System.Diagnostics;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>Kills, suspends and restarts the nodes of two groups of three while shards move under load, and compares the cluster with a ledger.</summary>
/// <remarks>TSDB_MOVE_FAULTS sets the number of faults.</remarks>
[Platform("Linux")]
[NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
public sealed class MoveFaultTests
{
    private const int ShardsPerFault = 256;

    private static readonly string[] Phases = ["copying", "following", "fenced", "committed"];
    private static readonly TimeSpan PhaseTimeout = TimeSpan.FromSeconds(5);

    private readonly ClusterLedger _ledger = new(seriesCount: 64);
    private readonly List<string> _hitPhases = [];
    private readonly Random _random = new(TestSize.Seed);
    private ClusterHarness _cluster = null!;
    private ClusterClients _clients = null!;

    private enum Fault
    {
        Kill,
        Suspend,
        Restart,
        KillBothPrimaries,
    }

    [Test]
    public async Task AnyFault_DuringMoves_LosesResurrectsAndDoublesNothing()
    {
        LongForm.Require();
        int count = TestSize.Of(quick: 0, full: 20, "TSDB_MOVE_FAULTS");
        await using ClusterHarness cluster = _cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        await cluster.StartAsync([4, 5, 6], "--cluster-group", "b");
        await cluster.WaitUntilInSyncAsync();
        _clients = new ClusterClients(cluster, _ledger, cluster.Servers.Count);
        (var readers, var deltas) = (new ClusterReaders(cluster, _ledger), new DeltaLoad(cluster));
        using var stop = new CancellationTokenSource();
        Task load = Task.WhenAll(_clients.RunAsync(stop.Token), readers.RunAsync(stop.Token), deltas.RunAsync(stop.Token));
        try
        {
            for (int i = 0; i < count; i++)
            {
                await RunAsync(i);
                await cluster.WaitUntilInSyncAsync();
                Assert.That(readers.Violations, Is.Empty, cluster.Describe);
            }

            await cluster.WaitForMovesAsync(1, phases => phases.All(phase => phase == "committed"));
        }
        finally
        {
            await stop.CancelAsync();
            TestContext.Out.WriteLine($"Faults by phase: {string.Join(", ", _hitPhases.CountBy(phase => phase))}");
            TestContext.Out.WriteLine($"{_ledger.SampleCount} samples and {_ledger.DeletionCount} deletions acknowledged, {readers.Checks} reads");
        }

        await load;
        foreach ((int number, ServerProcess server) in cluster.Servers)
        {
            Assert.That(await _ledger.CompareAsync(server, isFinal: true), Is.Empty, () => $"Server {number}\n{cluster.Describe()}");
            Assert.That(await _ledger.FindSilentLossAsync(server), Is.Empty, () => $"Server {number}\n{cluster.Describe()}");
            await deltas.CheckAsync(server);
        }

        Assert.That(readers.Violations, Is.Empty, cluster.Describe);
    }

    // The shards go to group b and back, a quarter with each fault.
    private async Task RunAsync(int index)
    {
        int first = index * ShardsPerFault % 1024;
        string target = index * ShardsPerFault / 1024 % 2 == 0 ? "b" : "1";
        int[] primaries = await FindPrimariesAsync();
        var fault = (Fault)_random.Next(4);
        int[] victims = fault == Fault.KillBothPrimaries ? primaries
            : _random.Next(4) > 0 ? [primaries[_random.Next(2)]]
            : [_random.Next(_cluster.Servers.Count) + 1];
        ServerProcess observer = _cluster.Servers[primaries[0]];
        await Eventually.HoldsAsync(
            async () => (await observer.TrySendAsync($"POST /api/v1/admin/cluster/move?shards={first}-{first + ShardsPerFault - 1}&to={target}")).Status == 200,
            Eventually.MaxWait,
            _cluster.Describe);
        _hitPhases.Add(await WaitForPhaseAsync(observer, _random.Next(Phases.Length)));
        TestContext.Progress.WriteLine($"{index + 1}: {fault} of {string.Join(" and ", victims)} while {_hitPhases[^1]}");
        await InjectAsync(fault, victims);
        await _clients.WaitForWritesAsync();
    }

    // Returns the phase of the newest move, once that has reached the given one.
    private static async Task<string> WaitForPhaseAsync(ServerProcess server, int awaited)
    {
        string[] earlier = [.. (await server.ListAsync("moves")).Select(move => move.ToString())];
        for (long start = Stopwatch.GetTimestamp(); ;)
        {
            string phase = (await server.ListAsync("moves"))
                .Where(move => !(earlier.Contains(move.ToString()) && move.GetProperty("phase").GetString() == "committed"))
                .Select(move => move.GetProperty("phase").GetString()!).Where(Phases.Contains).MaxBy(name => Array.IndexOf(Phases, name)) ?? "none";
            if (Array.IndexOf(Phases, phase) >= awaited || Stopwatch.GetElapsedTime(start) > PhaseTimeout)
            {
                return phase;
            }

            await Task.Delay(5);
        }
    }

    private async Task InjectAsync(Fault fault, int[] victims)
    {
        if (fault == Fault.Suspend)
        {
            await _cluster.SignalAsync("STOP", victims[0]);
            await Task.Delay(_random.Next(4000)); // before, during or after the failover
            await _cluster.SignalAsync("CONT", victims[0]);
            return;
        }

        await Task.WhenAll(victims.Select(victim => fault == Fault.Restart ? _cluster.StopAsync(victim) : _cluster.KillAsync(victim)));
        await Task.WhenAll(victims.Select(victim => _cluster.StartAsync(victim)));
    }

    private async Task<int[]> FindPrimariesAsync() =>
    [
        .. from listed in await _cluster.Servers[1].ListAsync("groups")
           select _cluster.Servers.Keys.Single(number => listed.GetProperty("primary").ValueEquals(_cluster.AddressOf(number))),
    ];
}
