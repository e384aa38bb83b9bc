using Tsdb.Differential.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Differential.Tests.InfluxQL;

/// <summary>Compares random InfluxQL statements over random points with a real InfluxDB. Each difference is printed with both responses.</summary>
public sealed class RandomInfluxQLTests
{
    private const string Database = "random";
    private const int LongRun = 4000;
    private const int QueriesPerAllowedMismatch = 200; // some statements amplify rounding errors (docs/using/influxql.md)
    private const double MinFractionWithRows = 0.8;

    private static readonly int Count = TestSize.Of(quick: 200, full: LongRun, "TSDB_DIFFERENTIAL_QUERIES");

    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.Of), new object[] { 3 })]
    public async Task RandomStatements_MatchInfluxDB(int batchRows)
    {
        using var directory = new TemporaryDirectory();
        await using PeerProcess influx = await StartInfluxAsync(directory);
        await using ServerProcess server = await ServerProcess.StartAsync(directory["server"], "--query-batch-rows", $"{batchRows}");

        await CompareAsync(server.Client, influx);
    }

    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.All))]
    public async Task RandomStatements_OverThreeGroups_MatchInfluxDB(int batchRows)
    {
        if (!TestSize.IsLong)
        {
            throw new IgnoreException("Runs only with TSDB_LONG=1.");
        }

        using var directory = new TemporaryDirectory();
        await using PeerProcess influx = await StartInfluxAsync(directory);
        await using var servers = new ShardedPair("--query-batch-rows", $"{batchRows}");
        await servers.StartAsync();

        await CompareAsync(servers.Cluster, influx);
    }

    [Test]
    public void Generator_LongRun_UsesEveryProduction()
    {
        var generator = new InfluxGenerator(new Random(TestSize.Seed));
        for (int i = 0; i < LongRun; i++)
        {
            generator.Next();
        }

        Assert.That(generator.Usage.Counts.Where(production => production.Value == 0), Is.Empty);
    }

    private static Task<PeerProcess> StartInfluxAsync(TemporaryDirectory directory) => InfluxProcess.StartAsync(
        PeerProcess.TryFind("influxd", out string? path) ? path : throw new IgnoreException(InfluxProcess.Missing), directory["influx"]);

    private static async Task CompareAsync(HttpClient server, PeerProcess influx)
    {
        string lines = new RandomPoints(new Random(TestSize.Seed)).Lines();
        await Task.WhenAll(InfluxProcess.LoadAsync(influx.Client, Database, lines), InfluxProcess.LoadAsync(server, Database, lines));

        var generator = new InfluxGenerator(new Random(TestSize.Seed));
        var failures = new List<string>();
        int withRows = 0;
        for (int i = 0; i < Count; i++)
        {
            (string query, string? epoch) = generator.Next();
            Task<InfluxResponse> expected = InfluxResponse.OfAsync(influx.Client, Database, query, epoch);
            (InfluxResponse ours, InfluxResponse theirs) = (await InfluxResponse.OfAsync(server, Database, query, epoch), await expected);
            withRows += theirs.HasRows ? 1 : 0;
            if (ours.DifferenceFrom(theirs, tolerance: 1e-9) is { } difference)
            {
                failures.Add($"{query}\n  {difference}\n  ours:     {Shorten(ours.Text)}\n  InfluxDB: {Shorten(theirs.Text)}");
            }
        }

        TestContext.Out.WriteLine(
            $"Seed {TestSize.Seed}: {Count} statements, {failures.Count} responses differ, {(double)withRows / Count:P1} with rows.\n\n"
            + string.Join("\n\n", failures));
        Assert.Multiple(() =>
        {
            Assert.That(failures, Has.Count.AtMost(Count / QueriesPerAllowedMismatch), $"seed {TestSize.Seed}");
            Assert.That((double)withRows / Count, Is.AtLeast(MinFractionWithRows));
        });
    }

    private static string Shorten(string text) => text.Length <= 1500 ? text : $"{text[..1500]}…";
}
