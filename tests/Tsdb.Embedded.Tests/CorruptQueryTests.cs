using System.Globalization;
using Microsoft.Extensions.Time.Testing;
using Tsdb.InfluxQL;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>Of two blocks, that of January is corrupt beyond repair. A query fails if, and only if, it needs that month.</summary>
[TestFixture("chunks.dat", 4)]
[TestFixture("chunks.dat", 2000)] // a packed table
[TestFixture("index.dat", 4)]
public sealed class CorruptQueryTests(string file, int meters)
{
    private const int Rows = 8000; // of each month
    private const string InJune = "time >= '2026-06-01T00:00:00Z'";

    private static readonly DateTimeOffset January = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset June = January.AddMonths(5);

    private readonly InMemoryFileSystem _disk = new();

    [OneTimeSetUp]
    public async Task WriteAndCorruptAsync()
    {
        string block;
        await using (TimeSeriesDatabase db = await OpenAsync())
        {
            db.Write("only_january", January, 1);
            await WriteAsync(db, January);
            block = $"/data/blocks/{_disk.List("/data/blocks").Single(name => _disk.DirectoryExists($"/data/blocks/{name}"))}";
            await WriteAsync(db, June);
        }

        byte[] bytes = _disk.ReadAllBytes($"{block}/{file}");
        bytes.AsSpan(bytes.Length / 4, bytes.Length / 2).Fill(0x55);
        _disk.WriteAllBytes($"{block}/{file}", bytes);
        _disk.DeleteFile($"{block}/parity.dat");
    }

    [Test]
    public async Task Query_ThatNeedsTheCorruptBlock_FailsInEachLanguage()
    {
        await using TimeSeriesDatabase db = await OpenAsync();

        foreach (Func<Task<IReadOnlyList<string>>> read in ReadsOfJanuary(db))
        {
            await AssertFailsAsync(read);
        }

        await AssertFailsAsync(async () => await db.QuerySqlAsync<double>("SELECT v FROM meter").ToListAsync());
        await AssertFailsAsync(() => db.WatchAsync("sum(sum_over_time(meter_v[100y]))", TimeSpan.FromSeconds(1)).FirstAsync().AsTask());
    }

    [Test]
    public async Task Query_WithPartialResultsAllowed_WarnsInEachLanguage()
    {
        await using TimeSeriesDatabase db = await OpenAsync(allowsPartial: true);

        foreach (Func<Task<IReadOnlyList<string>>> read in ReadsOfJanuary(db))
        {
            Assert.That(await read(), Is.Not.Empty.And.Some.StartsWith("The result is incomplete. Some samples "));
        }
    }

    [Test]
    public async Task Query_OfAnotherMonth_IsCompleteWithoutAWarning([Values] bool allowsPartial)
    {
        await using TimeSeriesDatabase db = await OpenAsync(allowsPartial);

        TsdbTableResult[] counts =
        [
            await db.QuerySqlAsync($"SELECT count(v) FROM meter WHERE v >= 0 AND {InJune}"),
            await db.QuerySqlAsync($"SELECT count(*) FROM meter WHERE {InJune}"),
            await InfluxQLAsync(db, $"SELECT count(v) FROM meter WHERE v >= 0 AND {InJune}"),
            await InfluxQLAsync(db, $"SELECT count(*) FROM (SELECT * FROM meter WHERE {InJune} GROUP BY *)"),
        ];
        TsdbTableResult[] others =
        [
            await db.QuerySqlAsync($"SELECT * FROM meter WHERE {InJune} ORDER BY time DESC LIMIT 1"),
            await InfluxQLAsync(db, $"SELECT v FROM meter WHERE id = 'none' AND {InJune}"),
            await InfluxQLAsync(db, $"SELECT v FROM (SELECT v FROM meter WHERE id = 'none' AND {InJune})"),
            await InfluxQLAsync(db, $"SHOW TAG VALUES WITH KEY = id WHERE {InJune}"),
        ];
        TsdbResult promQL = await ((ITsdb)db).QueryAsync("sum(count_over_time(meter_v[2d]))", June.AddDays(1));

        Assert.That(counts.Select(count => count.Tables[0].Rows[0][^1]), Is.All.EqualTo(Rows));
        Assert.That(counts.Concat(others).SelectMany(result => result.Warnings).Concat(promQL.Warnings), Is.Empty);
        Assert.That(promQL.Series[0].Points[0].Value, Is.EqualTo(Rows));
    }

    [Test]
    public async Task SelectInto_EvenWithPartialResultsAllowed_StoresNothing()
    {
        await using TimeSeriesDatabase db = await OpenAsync(allowsPartial: true);

        await AssertFailsAsync(() => InfluxQLAsync(db, "SELECT count(v) AS n INTO total FROM meter WHERE v >= 0"));

        using InfluxResult stored = await db.QueryInfluxQLAsync("SELECT n FROM total", new InfluxQueryParameters());
        Assert.That(stored.Statements[0].Series, Is.Empty);
    }

    [Test]
    public async Task ContinuousQuery_EvenWithPartialResultsAllowed_Fails()
    {
        var clock = new FakeTimeProvider(January);
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(
            "/data", new() { FileSystem = _disk.Crash(CrashSurvivors.Everything), TimeProvider = clock, Query = new() { AllowPartialResults = true } });
        await InfluxQLAsync(db, "CREATE CONTINUOUS QUERY q ON tsdb BEGIN SELECT stddev(v) INTO daily FROM meter GROUP BY time(1d) END");
        clock.Advance(TimeSpan.FromHours(25));

        Assert.That(await db.RunContinuousQueriesAsync(), Has.One.StartWith("q: the query needs corrupt data"));
    }

    [Test]
    public async Task Query_OfANameThatOnlyTheCorruptBlockHas_IsNeverEmpty()
    {
        await using TimeSeriesDatabase db = await OpenAsync();

        (string Name, Func<Task<bool>> Finds)[] reads =
        [
            ("SELECT", async () => (await InfluxQLAsync(db, "SELECT * FROM only_january")).Tables.Count == 1),
            ("SHOW", async () => (await InfluxQLAsync(db, "SHOW MEASUREMENTS")).Tables[0].Rows.Count == 2),
            ("SQL", async () => (await db.QuerySqlAsync("SELECT * FROM only_january")).Tables[0].Rows.Count == 1),
            ("SHOW TABLES", async () => (await db.QuerySqlAsync("SHOW TABLES")).Tables[0].Rows.Any(row => row.Contains("only_january"))),
            ("labels", async () => (await db.LabelValuesAsync("__name__")).Contains("only_january")),
        ];
        foreach ((string name, Func<Task<bool>> finds) in reads)
        {
            if (file == "index.dat")
            {
                await AssertFailsAsync(finds);
            }
            else
            {
                Assert.That(await finds(), Is.True, name);
            }
        }
    }

    private static Func<Task<IReadOnlyList<string>>>[] ReadsOfJanuary(TimeSeriesDatabase db) =>
    [
        async () => (await db.QuerySqlAsync("SELECT count(v) FROM meter WHERE v >= 0")).Warnings,
        async () => (await db.QuerySqlAsync("SELECT id, stddev(v) FROM meter GROUP BY id")).Warnings,
        async () => (await InfluxQLAsync(db, "SELECT count(v) FROM meter WHERE v >= 0")).Warnings,
        async () => (await InfluxQLAsync(db, "SELECT * FROM meter")).Warnings,
        async () => (await db.QueryAsync("sum(stddev_over_time(meter_v[2d]))", January.AddDays(1))).Warnings,
        async () => (await db.QueryRangeAsync("max(meter_v)", January, January.AddHours(1), TimeSpan.FromMinutes(1))).Warnings,
        async () =>
        {
            SelectedSeries selected = db.SelectAsync([], January, June);
            await selected.CountAsync();
            return selected.Warnings;
        },
    ];

    private static Task<TsdbTableResult> InfluxQLAsync(ITsdb db, string query) => db.QueryInfluxQLAsync(query);

    private static Task AssertFailsAsync(Func<Task> read) => Assert.ThatAsync(
        () => read(),
        Throws.InstanceOf<TsdbException>().With.Property(nameof(TsdbException.ErrorCode)).EqualTo(TsdbErrorCode.CorruptData)
            .And.Message.Contains("tsdb repair").And.Message.Contains("AllowPartialResults"));

    private async Task WriteAsync(TimeSeriesDatabase db, DateTimeOffset start)
    {
        var random = new Random(1);
        IEnumerable<string> lines = Enumerable.Range(0, Rows).Select(row => string.Create(
            CultureInfo.InvariantCulture, $"meter,id={row % meters} v={random.NextDouble()} {start.ToUnixTimeSeconds() + 1 + (row / meters)}000000000"));
        var text = System.IO.Pipelines.PipeReader.Create(new(System.Text.Encoding.UTF8.GetBytes(string.Join('\n', lines))));
        Assert.That((await db.WriteLineProtocolAsync(text, new Ingest.LineProtocol.LineProtocolRequest { ReceivedNs = 1 })).Errors, Is.Empty);
        await db.CompactAsync();
    }

    private Task<TimeSeriesDatabase> OpenAsync(bool allowsPartial = false) => TimeSeriesDatabase.OpenAsync(
        "/data", new() { FileSystem = _disk, Storage = new() { ShardCount = 1 }, Query = new() { AllowPartialResults = allowsPartial } });
}
