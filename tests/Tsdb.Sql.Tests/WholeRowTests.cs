using Tsdb.Embedded;
using Tsdb.InfluxQL;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Storage.Packing;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests;

/// <summary>Reads the newest rows in every way while writers, flushes and compactions run. Each field of a row has the number of its time.</summary>
public sealed class WholeRowTests
{
    private const int Devices = 6;
    private const int Readers = 6;
    private const int Kinds = 6; // of reads
    private const int MinWrites = 50;
    private const int MaxReadsPerRound = 10_000; // each compaction rewrites all rows, so a long round would be slow

    private static readonly int Reads = TestSize.Of(quick: 300, full: 100_000, "TSDB_WHOLE_ROW_READS");

    [Test]
    public async Task Read_DuringWrites_HasNoPartialRow([Values(1, 8)] int shards, [Values] bool isPacked)
    {
        for (int left = Reads; left > 0; left -= MaxReadsPerRound)
        {
            await RunRoundAsync(shards, isPacked, Math.Min(left, MaxReadsPerRound));
        }
    }

    private static async Task RunRoundAsync(int shards, bool isPacked, int reads)
    {
        PackingOptions packing = isPacked ? new() { MinTagSets = 1, MaxFlushedSamples = 10_000, MaxCompactedSamples = 10_000 } : new();
        await using TestDatabase test = await TestDatabase.OpenAsync(
            Lines(0, 1),
            options => options with { TimeProvider = TimeProvider.System, Storage = options.Storage with { ShardCount = shards, Packing = packing } });
        using var stop = new CancellationTokenSource();
        var latest = new long[1];
        int started = 0;
        Task[] background =
        [
            Task.Run(() => WriteAsync(test, writer: 0, latest, stop.Token)),
            Task.Run(() => WriteAsync(test, writer: 1, latest, stop.Token)),
            Task.Run(() => CompactAsync(test.Database, stop.Token)),
        ];
        try
        {
            await Task.WhenAll(Enumerable.Range(0, Readers).Select(_ => Task.Run(ReadAsync)));
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(background);
        }

        // On a busy machine the reads can end before the writers get a thread, so the round also waits for their progress.
        async Task ReadAsync()
        {
            while (!Array.Exists(background, task => task.IsFaulted))
            {
                int read = Interlocked.Increment(ref started);
                long written = Volatile.Read(ref latest[0]);
                if (read > reads && written >= MinWrites)
                {
                    return;
                }

                await CheckAsync(test, read % Kinds, sinceNs: written - 20);
                await Task.Yield(); // the writers share the thread pool
            }
        }
    }

    private static string Lines(int writer, long n) => string.Concat(
        Enumerable.Range(0, Devices / 2).Select(device => $"m,id=w{writer}d{device} a={n},b={n}i,c={n},s=\"{n}\",t=\"{n}\" {n}\n"));

    private static async Task WriteAsync(TestDatabase test, int writer, long[] latest, CancellationToken stop)
    {
        for (long n = 2; !stop.IsCancellationRequested; n = Math.Max(n + 1, Volatile.Read(ref latest[0])))
        {
            try
            {
                await test.WriteAsync(Lines(writer, n));
                Volatile.Write(ref latest[0], n);
            }
            catch (UnavailableException)
            {
                await Task.Yield(); // a rejected write must not leave a part either
            }
        }
    }

    private static async Task CompactAsync(TimeSeriesDatabase database, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await Task.Delay(50, CancellationToken.None);
            await database.CompactAsync(CancellationToken.None); // flushes first
        }
    }

    private static async Task CheckAsync(TestDatabase test, int kind, long sinceNs)
    {
        string recent = $"time >= to_timestamp_nanos({sinceNs})";
        switch (kind)
        {
            case 0:
                AssertWhole(test.Query("SELECT a, b, c, s, t FROM m ORDER BY time DESC LIMIT 1").Rows);
                break;
            case 1:
                AssertWhole(test.Query("SELECT DISTINCT ON (id) a, b, c, s, t FROM m ORDER BY id, time DESC").Rows);
                break;
            case 2:
                AssertWhole(test.Query($"SELECT a, b, c, s, t FROM m WHERE {recent}").Rows);
                break;
            case 3:
                AssertWhole(test.Query($"SELECT count(*), count(a), count(b), count(s), count(t) FROM m WHERE {recent}").Rows);
                break;
            case 4:
                ITsdb api = test.Database;
                AssertWhole([.. (await api.QueryRecordsAsync<Row>("SELECT * FROM m GROUP BY * ORDER BY time DESC LIMIT 1", database: "d").ToListAsync())
                    .Select(row => new object?[] { row.A, row.B, row.C, row.S, row.T })]);
                break;
            default:
                AssertWhole([.. ExportedLines(test, sinceNs).Select(line => Enumerable.Range(0, 5).Select(field => (object?)ValueOf(line, field)).ToArray())]);
                break;
        }
    }

    private static IEnumerable<string> ExportedLines(TestDatabase test, long sinceNs) => test.Database.Open.InfluxQL
        .ExportLines("d", new TimeRange(sinceNs, long.MaxValue), new InfluxQueryParameters(), (_, _) => [], CancellationToken.None)
        .SelectMany(part => System.Text.Encoding.UTF8.GetString(part.Span).Split('\n')).Where(line => line.StartsWith("m,", StringComparison.Ordinal));

    private static string? ValueOf(string line, int field) => line.Split(' ')[1].Split(',').ElementAtOrDefault(field)?[2..].Trim('"', 'i');

    private static void AssertWhole(List<object?[]> rows)
    {
        if (rows.Find(row => row.Select(cell => $"{cell}").Distinct().Count() > 1) is { } partial)
        {
            Assert.Fail($"A row is partial: {string.Join(", ", partial)}");
        }
    }

    public sealed record Row(double A, long B, double C, string S, string T);
}
