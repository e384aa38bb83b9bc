using System.Globalization;
using Tsdb.Cluster.Repair;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Runs whole servers in simulated time under seeded random faults, and checks that acknowledged writes and deletions survive.</summary>
public sealed class SimulationTests
{
    private const int ClientCount = 3;

    private static readonly string[] Queries =
        ["m", "sum by (client) (m)", "count_over_time(m[10s])", "rate(m[20s])", "topk(3, m)", "m{i=\"1\"} - on (client) m{i=\"2\"}"];

    private static int FaultsPerRun => Setting("TSDB_FAULTS_PER_SEED", 20);

    private static int FirstSeed => Setting("TSDB_SIMULATION_SEED", 1);

    [TestCase(3, 8)]
    [TestCase(5, 3)]
    [TestCase(16, 1)]
    public void AnyFaults_AcknowledgedWritesAndDeletionsSurvive(int servers, int quickFaultCount)
    {
        int faultCount = Setting("TSDB_SIMULATED_FAULTS", quickFaultCount);
        int seed = FirstSeed;
        for (int faults = 0; faults < faultCount; faults += FaultsPerRun)
        {
            Run(servers, seed++, Math.Min(FaultsPerRun, faultCount - faults));
        }
    }

    private static int Setting(string name, int defaultValue) =>
        int.Parse(Environment.GetEnvironmentVariable(name) ?? $"{defaultValue}", CultureInfo.InvariantCulture);

    private static void Run(int servers, int seed, int faultCount)
    {
        SimulatedCluster? cluster = null;
        try
        {
            cluster = new SimulatedCluster(servers, seed);
            var ledger = new Ledger();
            var epochs = new EpochLedger();
            using var stopping = new CancellationTokenSource();
            Client[] all = [.. Enumerable.Range(1, ClientCount).Select(number => new Client(cluster, ledger, epochs, number))];
            Task[] clients = Array.ConvertAll(all, client => Task.Run(() => client.RunAsync(stopping.Token)));
            var faults = new FaultInjector(cluster);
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
            TestContext.Out.WriteLine($"{servers} servers, seed {seed}: {faultCount} faults, {ledger.Acknowledged} changes acknowledged");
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
        cluster.Run(TimeSpan.FromSeconds(3)); // abandoned writes reach the replicas too
        cluster.Heal();
        Dictionary<(LabelSet Series, long TimestampNs), double>? first = null;
        string? expected = null;
        HashSet<UInt128> digests = [];
        foreach (SimulatedServer server in cluster.Servers.Take(3))
        {
            var samples = cluster.RunUntil(server.Running!.TryReadAsync([]), "a server cannot be read")!;
            Assert.That(ledger.Check(samples), Is.Empty, server.Address);
            first ??= samples;
            Assert.That(samples.Except(first).Concat(first.Except(samples)), Is.Empty, $"{server.Address} differs from the first server");
            expected ??= cluster.RunUntil(QueryStandaloneAsync(samples), "a single server does not respond");
            Assert.That(cluster.RunUntil(QueryAsync(server.Running.Database!), "a server does not respond"), Is.EqualTo(expected), server.Address);
            digests.Add(Verification.DigestOf(server.Running.Database!));
        }

        Assert.That(digests, Has.Count.EqualTo(1));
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
        return await QueryAsync(standalone);
    }

    private static async Task<string> QueryAsync(TimeSeriesDatabase database)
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
