using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Repair;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Runs whole servers in simulated time under seeded random faults, and checks that acknowledged writes and deletions survive.</summary>
public sealed class SimulationTests
{
    private const int ClientCount = 3;

    private static readonly string[] Queries =
        ["m", "sum by (client) (m)", "count_over_time(m[10s])", "rate(m[20s])", "topk(3, m)", "m{i=\"1\"} - on (client) m{i=\"2\"}"];

    // So that the primaries log retention decisions, none of which may remove a sample.
    private static readonly StorageOptions Storage = new() { Retention = TimeSpan.FromDays(100 * 365), RetentionGrace = TimeSpan.Zero };

    private static int FaultsPerRun => TestSize.Of(quick: 20, full: 20, "TSDB_FAULTS_PER_SEED");

    [TestCase(3, 8)]
    [TestCase(5, 3)]
    [TestCase(16, 1)]
    public void AnyFaults_AcknowledgedWritesAndDeletionsSurvive(int servers, int quickFaultCount) => RunSeeds(servers, quickFaultCount, isSharded: false);

    [TestCase(7, 5)]
    [TestCase(16, 0)]
    [TestCase(32, 0)]
    public void FaultsDuringMoves_NothingIsLostResurrectedOrReadTwice(int servers, int quickFaultCount) => RunSeeds(servers, quickFaultCount, isSharded: true);

    private static void RunSeeds(int servers, int quickFaultCount, bool isSharded)
    {
        int faultCount = TestSize.Of(quickFaultCount, full: 340, "TSDB_SIMULATED_FAULTS");
        if (faultCount == 0)
        {
            throw new IgnoreException("Runs only with TSDB_LONG=1.");
        }

        int seed = TestSize.Seed;
        for (int faults = 0; faults < faultCount; faults += FaultsPerRun)
        {
            Run(servers, seed++, Math.Min(FaultsPerRun, faultCount - faults), isSharded);
        }
    }

    private static void Run(int servers, int seed, int faultCount, bool isSharded)
    {
        SimulatedCluster? cluster = null;
        try
        {
            cluster = new SimulatedCluster(servers, seed, isSharded, Storage, hasSkewedClocks: true);
            (Ledger ledger, Ledger stateLedger) = (new(), new());
            var epochs = new EpochLedger();
            using var stopping = new CancellationTokenSource();
            Client[] all = [.. Enumerable.Range(1, ClientCount).Select(number => new Client(cluster, ledger, stateLedger, epochs, number))];
            MoveOperator? moves = isSharded ? new MoveOperator(cluster) : null;
            Task moving = Task.Run(() => moves?.RunAsync(stopping.Token) ?? Task.CompletedTask);
            Task[] clients = [moving, .. all.Select(client => Task.Run(() => client.RunAsync(stopping.Token)))];
            var faults = new FaultInjector(cluster, moves);
            for (int i = 0; i < faultCount; i++)
            {
                faults.Next();
            }

            stopping.Cancel();
            faults.AwaitEnd();
            cluster.Heal();
            cluster.RunUntil(() => clients.All(client => client.IsCompleted), "a write is still not acknowledged");
            Task.WaitAll(clients);
            Check(cluster, ledger, epochs);
            CheckState(cluster, stateLedger);
            string changes = $"{ledger.Acknowledged} changes of samples and {stateLedger.Acknowledged} of state";
            TestContext.Out.WriteLine($"{servers} servers, seed {seed}: {faultCount} faults, {changes} acknowledged" + (moves is null
                ? ""
                : $", {cluster.Map.LastMove} moves, faults by phase: {string.Join(", ", moves.Hits.Select(phase => $"{phase.Key} {phase.Value}"))}"));
        }
        catch (Exception failure)
        {
            TestContext.Out.WriteLine(string.Join('\n', cluster?.Log.Last(300) ?? []));
            throw new InvalidOperationException($"{servers} servers, seed {seed}: {failure.Message}", failure);
        }
        finally
        {
            cluster?.Dispose();
        }
    }

    private static void Check(SimulatedCluster cluster, Ledger ledger, EpochLedger epochs)
    {
        Assert.That(epochs.SplitBrainEpochs, Is.Empty, "Two servers accepted writes in the same epoch.");
        cluster.Run(SimulatedNetwork.ConnectionTimeout); // abandoned writes reach even a replica that is calling a machine without power
        cluster.RunUntil(() => cluster.Map.IsSettled, "the moves have not ended");
        cluster.Heal();
        var all = cluster.Map.Views.SelectMany(group => ReadGroup(cluster, group)).ToDictionary();
        Assert.That(ledger.Check(all), Is.Empty);
        string expected = cluster.RunUntil(QueryStandaloneAsync(all), "a single server does not respond");
        foreach (SimulatedServer server in cluster.DataNodes)
        {
            RunningServer running = server.Running!;
            Task<string?> results = cluster.IsSharded ? running.TryRouteAsync(QueryAsync) : QueryAsync(running.Database!);
            Assert.That(cluster.RunUntil(results, "a server does not respond"), Is.EqualTo(expected), server.Address);
        }
    }

    private static void CheckState(SimulatedCluster cluster, Ledger ledger)
    {
        foreach (SimulatedServer server in cluster.DataNodes)
        {
            Task<IReadOnlyList<string>?> wrong = cluster.IsSharded ? server.Running!.TryRouteAsync(CheckAsync) : CheckAsync(server.Running!.Database!);
            Assert.That(cluster.RunUntil(wrong, "a server does not respond"), Is.Empty, server.Address);
        }

        foreach (GroupView group in cluster.Map.Views)
        {
            StateLog[] states = [.. group.Members.Select(member => cluster.ServerOf(member).Running!.Database!.Storage.Stored.State)];
            cluster.RunUntil( // a decision may be on its way
                () => states.All(state => state.Hashes().ToHashSet().SetEquals(states[0].Hashes())), "the members of a group have different states");
        }

        Task<IReadOnlyList<string>?> CheckAsync(TimeSeriesDatabase database) =>
            Task.FromResult<IReadOnlyList<string>?>(ledger.Check(SimulatedState.ReadAll(cluster, database)));
    }

    // Every member must store the same samples, and only of the group's shards.
    private static Dictionary<(LabelSet Series, long TimestampNs), double> ReadGroup(SimulatedCluster cluster, GroupView group)
    {
        Dictionary<(LabelSet Series, long TimestampNs), double>? first = null;
        HashSet<UInt128> digests = [];
        foreach (SimulatedServer server in group.Members.Select(cluster.ServerOf))
        {
            var samples = cluster.RunUntil(server.Running!.TryReadAsync([]), "a server cannot be read")!;
            first ??= samples;
            Assert.That(samples.Except(first).Concat(first.Except(samples)), Is.Empty, $"{server.Address} differs from the first server of its group");
            Assert.That(samples.Keys.Where(key => !ShardFilter.Includes(group.Owned, key.Series.Canonical)), Is.Empty, $"{server.Address} has other shards");
            digests.Add(Verification.DigestOf(server.Running.Database!));
        }

        Assert.That(digests, Has.Count.EqualTo(1));
        return first!;
    }

    private static async Task<string> QueryStandaloneAsync(Dictionary<(LabelSet Series, long TimestampNs), double> found)
    {
        var samples = new SampleBatch();
        foreach (((LabelSet series, long timestampNs), double value) in found)
        {
            samples.Add(series, timestampNs, value);
        }

        await using TimeSeriesDatabase standalone = await TimeSeriesDatabase.OpenAsync("/alone", new() { FileSystem = new InMemoryFileSystem() });
        await standalone.WriteAsync(samples);
        return (await QueryAsync(standalone))!;
    }

    private static async Task<string?> QueryAsync(TimeSeriesDatabase database)
    {
        var lines = new List<string>();
        foreach (string query in Queries)
        {
            using QueryResult result = await database.QueryRangeAsync(
                query, DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddMinutes(1), TimeSpan.FromSeconds(7));
            lines.AddRange(result.Series
                .Select(series => $"{query}: {series.Labels} {string.Join(' ', series.Select(point => $"{point.Step}={point.Value:r}"))}")
                .Order(StringComparer.Ordinal));
        }

        return string.Join('\n', lines);
    }
}
