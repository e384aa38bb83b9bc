using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;

namespace Tsdb.Differential.Tests.InfluxQL;

/// <summary>
/// Applies the same random changes to data directories that the releases wrote, with enforced durations that all their points exceed. A point stays in its
/// series, and InfluxQL returns it or has a message, until a statement names it.
/// </summary>
public sealed class UpgradedHistoryTests
{
    [Test]
    public async Task RandomHistories_LoseOrHideNoPointOfARelease([Values("0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0")] string release)
    {
        using var directory = new TemporaryDirectory();
        await using (var archive = new GZipStream(File.OpenRead(ArchiveOf(release)), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(archive, directory.Path, overwriteFiles: false);
        }

        var sequences = HistoryRunner.Seeds.Select(seed => (Seed: seed, History: new RandomHistory(seed, "1w"), Points: PointsOf(seed))).ToArray();
        (int returned, int explained) = (0, 0);
        await HistoryRunner.RunRoundsAsync(directory.Path, batchRows: 4096, async server =>
        {
            foreach ((int seed, RandomHistory history, List<Point> points) in sequences)
            {
                bool knowsPolicies = release switch { "0.1.0" or "0.2.0" => false, "0.3.0" => Declares(seed), _ => true };
                for (int i = 0; i < HistoryRunner.StepsPerRound; i++)
                {
                    HistoryStep step = history.Next();
                    InfluxResponse response = await HistoryRunner.SendAsync(server.Client, history.Database, step);
                    Assert.That(response.Status, Is.LessThan(500), response.Text);
                    points.RemoveAll(point => !response.IsError
                        && (step.Deletes?.Invoke(point.Measurement, point.Host, point.Time) ?? (knowsPolicies && step.NamedPolicy == point.Policy)));
                }

                foreach (Point point in points)
                {
                    string label = knowsPolicies && point.Policy == "q" ? "q" : "";
                    JsonElement stored = await server.QueryAsync($"{point.Measurement}_v{{host='{point.Host}',__rp__='{label}'}}[1s]", point.Time);
                    InfluxResponse read =
                        await InfluxResponse.OfAsync(server.Client, history.Database, $"SELECT v FROM {point.Policy}.{point.Measurement}", "s");
                    bool isReturned = read.Cells.Contains(("", point.Time, "v", "12.5"));
                    (returned, explained) = isReturned ? (returned + 1, explained) : (returned, explained + 1);
                    Assert.That(stored.GetRawText(), Does.Contain("\"12.5\""), () => $"{point} is lost after{HistoryRunner.Describe(history)}");
                    Assert.That(isReturned || read.HasErrorOrMessage, () => $"{point} is not in {read.Text} after{HistoryRunner.Describe(history)}");
                }
            }
        });

        TestContext.Out.WriteLine($"{sequences.Length} sequences: InfluxQL returned a point {returned} times, and had a message instead {explained} times.");
        Assert.That(returned, Is.GreaterThan(explained));
    }

    /// <summary>Records the directory of the server in <c>TSDB_SERVER_DIR</c> as release <c>TSDB_RELEASE</c>.</summary>
    [Test]
    [Explicit]
    public async Task RecordHistories()
    {
        string release = Environment.GetEnvironmentVariable("TSDB_RELEASE") ?? throw new InvalidOperationException("Set TSDB_RELEASE to the version.");
        using var directory = new TemporaryDirectory();
        string[] launcher = release == "0.1.0" ? ["env", "-u", "TSDB__Otlp__Listen"] : []; // it rejects unknown settings
        await using (var server = ServerProcess.LaunchUnder(launcher, ["--data-dir", directory.Path, "--listen", "http://127.0.0.1:0"]))
        {
            using var client = new HttpClient { BaseAddress = await server.ListeningAsync() };
            await Eventually.HoldsAsync(async () => (await client.GetAsync("/-/ready")).IsSuccessStatusCode, Eventually.MaxWait, () => server.Output);
            for (int seed = 0; seed < HistoryRunner.MaxSequences; seed++)
            {
                string database = new RandomHistory(seed, "").Database;
                string[] definitions = [$"CREATE DATABASE {database} WITH NAME p", $"CREATE RETENTION POLICY q ON {database} DURATION INF REPLICATION 1"];
                foreach (HistoryStep step in definitions.Where(_ => Declares(seed) && release != "0.1.0").Select(text => new HistoryStep(text))
                    .Concat(PointsOf(seed).Select(point => new HistoryStep($"{point.Measurement},host={point.Host} v=12.5 {point.Time}", point.Policy))))
                {
                    Assert.That((await HistoryRunner.SendAsync(client, database, step)).IsError, Is.False, step.Text);
                }
            }

            (await client.PostAsync("/api/v1/admin/tsdb/compact", null)).EnsureSuccessStatusCode();
            await server.TerminateAsync();
            Assert.That(await server.WaitForExitAsync(), Is.Zero);
        }

        Array.ForEach(Directory.GetFiles(directory.Path, "CLOCK-*"), File.Delete); // or the age of the directory would suspend retention
        await using var archive = new GZipStream(File.Create(ArchiveOf(release)), CompressionLevel.SmallestSize);
        await TarFile.CreateFromDirectoryAsync(directory.Path, archive, includeBaseDirectory: false);
    }

    private static string ArchiveOf(string release) =>
        Path.Combine(RepositoryPaths.Root, "tests/Tsdb.Differential.Tests/InfluxQL/Released", $"{release}.tar.gz");

    private static bool Declares(int seed) => seed % 2 == 1;

    // No step writes at these times, and a copy keeps the value.
    private static List<Point> PointsOf(int seed) =>
    [
        .. from i in Enumerable.Range(0, 4)
           let policy = i == 1 ? "q" : Declares(seed) ? "p" : "autogen"
           select new Point(new RandomHistory(seed, "").Measurements[i / 3], i < 2 ? "a" : "b", RandomHistory.Start + (i % 3 * RandomHistory.Week) + 7, policy),
    ];

    private sealed record Point(string Measurement, string Host, long Time, string Policy);
}
