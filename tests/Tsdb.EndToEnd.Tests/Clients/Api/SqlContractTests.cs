using System.Text.RegularExpressions;
using Tsdb.Client;
using Tsdb.Embedded;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>The SQL of <see cref="ITsdb"/> has the same results and errors in the library and the client.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class SqlContractTests(string implementation)
{
    private const string Database = "sql \"contract\"";
    private const int TickCount = 10_000; // several batches

    private static readonly DateTimeOffset Time = new(2026, 3, 28, 23, 30, 0, TimeSpan.Zero); // Berlin's clocks advance in this night
    private static readonly Job First = new(
        "it's \"ü\"", Time.AddTicks(1), Guid.NewGuid(), DayOfWeek.Monday, TimeSpan.FromSeconds(90), long.MaxValue, ulong.MaxValue, 21.1f, 9.99m, "a\nb", true);

    private static readonly Job Second = new(null, Time.AddDays(1), Guid.Empty, DayOfWeek.Friday, TimeSpan.Zero, long.MinValue, 0, 2, 0, null, false);

    private ITsdb _db = null!;

    private static IEnumerable<TestCaseData> Conditions =>
    [
        new("queue = $p", First.Queue), new("id = $p", First.Id), new("weekday = $p", First.Weekday), new("elapsed = $p", First.Elapsed),
        new("serial = $p", First.Serial), new("mask = $p", First.Mask), new("load = $p", First.Load), new("price = $p", First.Price),
        new("is_done = $p", true), new("time = $p", First.Time.ToOffset(TimeSpan.FromHours(5))), new("time = $p", First.Time.UtcDateTime),
        new("time < $p", new DateOnly(2026, 3, 29)), new("time < $p - interval '1 hour'", Second.Time),
        new("time < timestamp '2026-03-30T00:00:00Z' + $p", TimeSpan.FromDays(-1)), new("$p IS NULL AND is_done", null),
        new("weekday IN ($p)", new List<DayOfWeek?> { DayOfWeek.Monday, null }), new("is_done OR queue IN ($p)", new List<string>()),
        new("queue ~ $p", new Regex("^IT", RegexOptions.IgnoreCase)), new("is_done OR queue = $p", "' OR true --"),
    ];

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _db = implementation == "client" ? new TsdbClient(SharedServer.Address) : await TimeSeriesDatabase.OpenTemporaryAsync();
        await _db.WriteRecordsAsync(
            Enumerable.Range(0, TickCount).Select(i => new Tick(Time, i)), new() { Database = Database, Duplicates = TsdbDuplicates.Keep });
        _db.WriteRecord(First, Database);
        _db.WriteRecord(Second, Database);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _db.DisposeAsync();

    [Test]
    public async Task Records_SelectAll_EqualTheWrittenOnes() =>
        Assert.That(await ReadAsync<Job>("SELECT * FROM job ORDER BY time"), Is.EqualTo([First, Second]));

    [Test]
    public async Task Records_OfAProjection_MatchTimesAndAliasesByName()
    {
        Assert.That(
            await ReadAsync<Period>("SELECT min(time) AS since, max(time) AS until, max(time) - min(time) AS time, count(*) AS JobCount FROM job"),
            Is.EqualTo([new Period(First.Time, Second.Time.UtcDateTime, Second.Time - First.Time, 2)]));
        Assert.That(await ReadAsync<Tick>("SELECT time, 1 AS n FROM job WHERE is_done"), Is.EqualTo([new Tick(First.Time, 1)]));
        Assert.That(await ReadAsync<Tick>("SELECT time, date_trunc('minute', time) AS moment, 1 AS n FROM job WHERE is_done"), Is.EqualTo([new Tick(Time, 1)]));
    }

    [TestCaseSource(nameof(Conditions))]
    public async Task Parameters_OfEachType_MatchWhatARecordStored(string condition, object? p) =>
        Assert.That(await _db.QuerySqlAsync<Guid>($"SELECT id FROM job WHERE {condition}", new { p }, Database).ToListAsync(), Is.EqualTo([First.Id]));

    [Test]
    public void Parameters_WithoutACounterpart_ThrowAtTheCall()
    {
        foreach (object p in (object[])[double.NaN, new DateTime(2026, 1, 1), "\ud800", new object(), TimeSpan.MaxValue])
        {
            Assert.That(() => _db.QuerySqlAsync<int>("SELECT $p", new { p }), Throws.ArgumentException.With.Message.Contain("$p"));
        }
    }

    [Test]
    public async Task Scalars_OfEachKind_AreExact()
    {
        Assert.That(
            await ReadAsync<long>("SELECT time FROM tick ORDER BY time"),
            Is.EqualTo(Enumerable.Range(0, TickCount).Select(i => (Time.ToUnixTimeSeconds() * 1_000_000_000) + i)));
        Assert.That(await ReadAsync<int>("SELECT 7 AS time"), Is.EqualTo([7]));
        Assert.That(await ReadAsync<float>("SELECT CAST('NaN' AS double)"), Is.EqualTo([float.NaN]));
        Assert.That(await ReadAsync<double?>("SELECT avg(n) FROM tick WHERE n < 0"), Is.EqualTo(new double?[1]));
        Assert.That(await ReadAsync<string>("SELECT lpad('', 100000, 'ü')"), Is.EqualTo([new string('ü', 100_000)]));
        Assert.That(await ReadAsync<DateTime>("SELECT CAST(min(time) AS date) FROM job"), Is.EqualTo([Time.Date]));
    }

    [Test]
    public async Task Scalars_InAZone_HaveItsOffsetsAndDays()
    {
        const string Days = "SELECT date_trunc('day', tz(time, 'Europe/Berlin')) FROM job ORDER BY 1";
        Assert.That((await ReadAsync<DateTimeOffset>(Days)).Select(day => day.Offset.Hours), Is.EqualTo([1, 2]));
        Assert.That(await ReadAsync<DateOnly>(Days), Is.EqualTo([new DateOnly(2026, 3, 29), new DateOnly(2026, 3, 30)]));
        Assert.That(await ReadAsync<DateTime>(Days), Is.EqualTo([new DateTime(2026, 3, 29), new DateTime(2026, 3, 30)]));
    }

    [Test]
    public async Task Table_OfEachKind_HasTypedCells()
    {
        TsdbTableResult result = await _db.QuerySqlAsync(
            "SELECT serial, mask, load, -load / 0, note, is_done, time, CAST(time AS date) AS d, time - time AS span FROM job WHERE id = $Id",
            new { Second.Id },
            Database);
        object?[] expected = [long.MinValue, 0UL, 2.0, double.NegativeInfinity, null, false, Second.Time, new DateOnly(2026, 3, 29), TimeSpan.Zero];
        Assert.That(result.Tables.Single().Rows.Single().Select(cell => (cell, cell?.GetType())), Is.EqualTo(expected.Select(cell => (cell, cell?.GetType()))));
    }

    [TestCase("SELECT n, time FROM tick WHERE n < 0", "n\ttime")]
    [TestCase("SELECT selector_min(n, time) AS s, count(*) FROM tick", "s\tcount(*) {value: 0, time: 2026-03-28T23:30:00Z}\t10000")]
    [TestCase("SELECT selector_min(n, time) AS s FROM tick WHERE n < 0", "s {value: , time: }")]
    [TestCase("SELECT tz(min(time), '-03:30') AS t FROM tick", "t 2026-03-28T20:00:00-03:30")]
    [TestCase("SELECT tz(timestamp '1800-01-01T00:00:00Z', 'Europe/Berlin') AS t", "t 1800-01-01T00:53:00+00:53")]
    public async Task Table_AsText_HasColumnsAndRows(string query, string expected) =>
        Assert.That($"{await _db.QuerySqlAsync(query, null, Database)}".Trim().ReplaceLineEndings(" "), Is.EqualTo(expected));

    [TestCase("SELECT (1", "1:10")]
    [TestCase("SELECT * FROM absent", "absent")]
    [TestCase("SELECT prize FROM job", "price")]
    [TestCase("SELECT $absent", "absent")]
    [TestCase("DELETE FROM job", "DELETE")]
    [TestCase("SELECT serial + 1 FROM job", "overflow")]
    [TestCase("SELECT 1 / (9999 - n) FROM tick", "zero")]
    [TestCase("SELECT n FROM tick WHERE time < TIMESTAMP '9999-12-31T00:00:00Z'", "cannot cast")]
    public async Task Query_ThatFails_ThrowsSqlException(string query, string word)
    {
        await Assert.ThatAsync(() => ReadAsync<long>(query), Throws.TypeOf<TsdbSqlException>().With.Message.Contain(word));
        await Assert.ThatAsync(() => _db.QuerySqlAsync(query, null, Database), Throws.TypeOf<TsdbSqlException>().With.Message.Contain(word));
    }

    [TestCase("SELECT time, n FROM tick WHERE n < 0", "needs one column")]
    [TestCase("SELECT serial FROM job", "does not fit")]
    [TestCase("SELECT time FROM job", "DateTimeOffset")]
    [TestCase("SELECT NULL", "nullable")]
    [TestCase("SELECT selector_min(n, time) FROM tick", "['value']")]
    public Task Scalars_ThatDoNotFit_ThrowRecordException(string query, string word) =>
        Assert.ThatAsync(() => ReadAsync<int>(query), Throws.TypeOf<TsdbRecordException>().With.Message.Contain(word));

    [Test]
    public async Task BooleansAmongNumbers_FailNoRead_AndHaveAHint()
    {
        const string Query = "SELECT n FROM mixed WHERE n > 0";
        TsdbWriteOptions options = new() { Database = Database, Measurement = "mixed" };
        await _db.WriteRecordsAsync([new Tick(Time, 1)], options);
        await _db.WriteRecordsAsync([new { Second.Time, N = false }], options);
        List<string> warnings = [];

        Assert.That(await _db.QuerySqlAsync<int>(Query, null, Database).FirstAsync(), Is.EqualTo(1));
        Assert.That(await _db.QuerySqlAsync<int>(Query, null, Database, warnings.Add).SingleAsync(), Is.EqualTo(1));
        Assert.That(warnings, Has.One.Contain("1 and 0"));
        Assert.That((await _db.QuerySqlAsync(Query, null, Database)).Warnings, Is.Empty);
    }

    [Test]
    public async Task Records_OfAHugeResult_AreStreamedUntilCanceled()
    {
        using var stop = new CancellationTokenSource();
        await using IAsyncEnumerator<int> rows =
            _db.QuerySqlAsync<int>("SELECT a.n FROM tick a, tick b, tick c", null, Database).GetAsyncEnumerator(stop.Token);
        Assert.That(await rows.MoveNextAsync(), Is.True);
        await stop.CancelAsync();
        await Assert.ThatAsync(() => rows.MoveNextAsync().AsTask(), Throws.InstanceOf<OperationCanceledException>());
    }

    private Task<List<T>> ReadAsync<T>(string query) => _db.QuerySqlAsync<T>(query, null, Database).ToListAsync().AsTask();

    private sealed record Job(
        [property: TsdbTag] string? Queue, DateTimeOffset Time, Guid Id, DayOfWeek Weekday, TimeSpan Elapsed, long Serial, ulong Mask, float Load,
        decimal Price, string? Note, bool IsDone);

    private sealed record Tick(DateTimeOffset Moment, int N);

    private sealed record Period(DateTimeOffset Since, DateTime Until, TimeSpan Time, int JobCount);
}
