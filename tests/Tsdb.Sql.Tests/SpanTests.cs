using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Query;
using Tsdb.Storage.Packing;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests;

/// <summary><c>time_weighted_avg</c>, <c>integral</c> and <c>increase</c>.</summary>
public sealed class SpanTests
{
    private const int TablesPerDatabase = 50;
    private const string Hourly = "FROM m GROUP BY date_bin(INTERVAL '1 hour', time) ORDER BY min(time)";

    private const string Lines = """
        m,id=a v=10,n=100i,big=9007199254740993i,state="on" 0
        m,id=a v=20,n=110i,big=9007199254740996i,state="off" 1800000000000
        m,id=a v=40,n=4i,state="on" 5400000000000
        m,id=a v=0,n=10i,state="off" 7200000000000
        """;

    [TestCase($"SELECT time_weighted_avg(v), increase(n), count(*) {Hourly}", "15 12 2i, 30 8 1i, null null 1i")]
    [TestCase($"SELECT time_weighted_avg(v, 'linear'), integral(v, INTERVAL '30 minutes') {Hourly}", "20 30, 27.5 60, null null")]
    [TestCase("SELECT increase(big), integral(state = 'on', INTERVAL '1 minute') FROM m", "3 60")]
    [TestCase("SELECT increase(n::bigint unsigned), increase(-n) FROM m", "20 90")]
    [TestCase("SELECT id, increase(n) FROM m GROUP BY 1 HAVING id = 'a' AND increase(n) > 19", "a 20")]
    [TestCase("SELECT increase(n), time_weighted_avg(v) FROM m WHERE id = 'b'", "null null")]
    [TestCase(
        "SELECT locf(time_weighted_avg(v)), count(*), locf(count(*)) FROM m WHERE time >= '1970-01-01' AND time < '1970-01-01T03:00:00Z' " +
        "GROUP BY date_bin_gapfill(INTERVAL '30 minutes', time)",
        "10 1i 1i, 20 1i 1i, 20 0i 1i, 40 1i 1i, 0 1i 1i, 0 0i 1i")]
    [TestCase("SELECT time_weighted_avg(v), count(*) FROM m GROUP BY date_bin(INTERVAL '30 minutes', time) ORDER BY 1", "10 1i, 20 1i, 20 0i, 40 1i, null 1i")]
    [TestCase("SELECT increase(n) FROM m GROUP BY tz(time, 'Atlantic/Azores')::date ORDER BY 1", "8, 12")]
    [TestCase("SELECT increase(n) FROM m WHERE state = 'off'", "10")]
    [TestCase("SELECT integral(CASE WHEN state = 'on' THEN v ELSE 0 END, '1 hour'), integral(CASE WHEN state = 'on' THEN v END, '1 hour') FROM m", "25 15")]
    [TestCase("SELECT integral(v, '1 hour', '45 minutes'), integral(v, '1 hour', 'linear', '45 minutes'), increase(n, '45 minutes') FROM m", "40 32.5 16")]
    public async Task Query_OfFourRows_HasTheResultByHand(string query, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);

        AssertInAllModes(test, query, expected);
    }

    // The pump is on from 23:00 the day before until 20:00, and from 22:00 until 06:00 the next day.
    [TestCase("time >= '2026-01-01' AND time < '2026-01-02'", "22")]
    [TestCase("time BETWEEN '2026-01-01' AND '2026-01-02'", "22")]
    [TestCase("time::date = '2026-01-01'", "22")]
    [TestCase("tz(time, 'Europe/Berlin')::date = '2026-01-02'", "7")]
    [TestCase("date_trunc('day', time) > '2025-12-31T12:00:00Z' AND date_trunc('day', time) <= '2026-01-01T12:00:00Z'", "22")]
    [TestCase("date_trunc('month', time) < '2026-01-01'", "1")]
    [TestCase("time >= '2026-01-01T03:00:00Z' AND time < '2026-01-01T04:00:00Z' AND id = 'p'", "1")]
    [TestCase("time >= '2026-01-01' AND (NULL IS NULL OR time < NULL)", "28")]
    [TestCase("time < '2025-12-31T23:00:00Z'", "null")]
    [TestCase("time >= '2026-01-03T05:00:00Z'", "0")]
    [TestCase("time >= '2026-01-03T06:00:00Z'", "null")]
    [TestCase("time >= '2026-01-01' AND id = 'other'", "null")]
    [TestCase("time >= '0001-01-01' AND time::date <= '9999-12-31'", "29")]
    [TestCase("time >= NULL", "null")]
    public async Task Range_CutsTheSpans(string where, string hours)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            LinesOf("pump,id=p on", (-1, "true"), (20, "false"), (22, "true"), (30, "false")) + "pump,id=other x=1 1");

        AssertInAllModes(test, $"SELECT integral(\"on\", INTERVAL '1 hour') FROM pump WHERE {where}", hours);
    }

    [TestCase(5, "", "5 0")]
    [TestCase(30, "", "24 0")]
    [TestCase(30, ", INTERVAL '2 hours'", "2 0")]
    [TestCase(30, ", INTERVAL '1000 days'", "30 0")]
    [TestCase(-1, "", "null null")]
    public async Task LastValue_HoldsUntilNowOrItsLimit(int nowHour, string limit, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m v", (-9, "0"), (0, "1")));
        string query = $"SELECT integral(v, INTERVAL '1 hour', 'linear'{limit}), increase(v{limit}) FROM m WHERE time >= '2026-01-01'";

        Assert.That(test.Query(query, TestDatabase.Request with { NowNs = NsOf(nowHour) }).ToString(), Is.EqualTo(expected));
    }

    [TestCase("1000 1010 1009 1012", 12)]
    [TestCase("100 90 91", -9)]
    [TestCase("100 89 91", 91)]
    [TestCase("549 550 0 551 552", 3)]
    [TestCase("100 0 110", 10)]
    [TestCase("100 0 111", 111)]
    [TestCase("12000 12001 0 12000 12003", 3)]
    [TestCase("100 0 98", 98)]
    [TestCase("100 0 101 0 102 3", 5)]
    [TestCase("100 \"unavailable\" 0 \"unknown\" 104", 4)]
    [TestCase("5000 0 0 0 5000 5000 0 0 5010", 10010)]
    [TestCase("12000 0 0 0 0 300 12000", 12000)]
    [TestCase("0 0 0 0 5000 5001", 5001)]
    [TestCase("120 0 0 0 120 120 0 0 125", 245)]
    [TestCase("0 1000 1500 0 0 0 1550 9000", 10500)]
    [TestCase("-10 -30 -25", -15)]
    public async Task Counter_InAnyTwoPartsOfItsTime_HasCountedTheSame(string readings, int expected)
    {
        (int, string)[] rows = [.. readings.Split(' ').Index()];
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m v", rows));

        foreach (long middleNs in Enumerable.Range(0, 2 * rows.Length).Select(halves => (NsOf(0) / 2) + (NsOf(halves) / 2)))
        {
            string query = $"SELECT sum(v) FROM (SELECT increase(v) AS v FROM m WHERE time < to_timestamp_nanos({middleNs}) " +
                $"UNION ALL SELECT increase(v) FROM m WHERE time >= to_timestamp_nanos({middleNs}))";
            Assert.That(test.Query(query).Rows[0][0], Is.EqualTo(expected).Within(1e-9), query);
        }
    }

    [Test]
    public async Task LowReading_AfterAGapBeyondTheLimit_IsStillSkipped()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m v", (-99, "12000"), (1, "0"), (2, "12001"), (3, "12003")));

        AssertInAllModes(test, "SELECT increase(v, INTERVAL '2 hours') FROM m WHERE time >= '2026-01-01'", "2");
    }

    [TestCase("2", "0", "v", "2 1")]
    [TestCase("2", "0", "v > 1", "1 0.5")]
    [TestCase("2", "0", "CASE WHEN v < 9 THEN v END", "2 1")]
    [TestCase("2", "0", "coalesce(v, 1)", "73 1")]
    [TestCase("true", "false", "v", "1 0.5")]
    [TestCase("\"2\"", "\"0\"", "try_cast(v AS double)", "2 1")]
    public async Task Word_EndsTheSpan(string before, string after, string value, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m v", (0, before), (1, "\"unavailable\""), (72, after), (73, after)));

        AssertInAllModes(test, $"SELECT integral({value}, INTERVAL '1 hour'), time_weighted_avg({value}) FROM m", expected);
        string during = $"SELECT time_weighted_avg({value}) FROM m WHERE time >= '2026-01-02' AND time < '2026-01-03'";
        AssertInAllModes(test, during, value.StartsWith("coalesce", StringComparison.Ordinal) ? "1" : "null");
    }

    [Test]
    public async Task Row_WithoutTheFieldOfACase_IsSkipped()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m state", (0, "\"on\""), (4, "\"off\"")) + LinesOf("m kw", (1, "2"), (5, "0")));

        AssertInAllModes(test, "SELECT integral(CASE WHEN state = 'on' THEN 1 ELSE 0 END, '1 hour') FROM m", "4");
        AssertInAllModes(test, "SELECT integral(CASE WHEN coalesce(state, 'off') = 'on' THEN 1 ELSE 0 END, '1 hour') FROM m", "1");
    }

    [Test]
    public async Task Condition_OnFieldsInSeparateRows_IsRefused(
        [Values("CASE WHEN state = 'on' THEN kw ELSE 0 END", "state = 'on' AND kw > 1", "kw * (state = 'on')::int")] string value,
        [Values("true", "time >= '2026-01-01T02:00:00Z' AND time < '2026-01-01T03:00:00Z'")] string where)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m state", (0, "\"on\""), (4, "\"off\"")) + LinesOf("m kw", (1, "2"), (5, "0")));

        Assert.That(
            () => test.Query($"SELECT integral({value}, '1 hour') FROM m WHERE {where}"),
            Throws.InstanceOf<TsdbException>().With.Message.Contains("has only some of the fields"));
        AssertInAllModes(
            test,
            "SELECT sum(kwh * share) FROM (SELECT integral(kw, INTERVAL '1 hour') AS kwh, time_weighted_avg(state = 'on') AS share FROM m "
            + "GROUP BY date_bin(INTERVAL '15 minutes', time))",
            "6");
    }

    [Test]
    public async Task Condition_ThatARowDecidesWithoutSomeFieldsOrTags_IsAccepted()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            LinesOf("m state", (0, "\"on\",kw=2"), (1, "\"off\""), (3, "\"on\",kw=3"), (5, "\"off\"")) + LinesOf("m,site=a x", (0, "1")));

        AssertInAllModes(test, "SELECT integral(CASE WHEN state = 'on' THEN kw ELSE 0 END, '1 hour') FROM m", "8");
        AssertInAllModes(test, "SELECT integral(CASE WHEN site = 'a' THEN 0 ELSE kw END, '1 hour') FROM m", "6");
    }

    [Test]
    public async Task State_ThatBeginsWithoutItsValue_IsRefusedUnlessSuchRowsAreSkipped()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m state", (0, "\"off\",kw=3"), (1, "\"on\""), (2, "\"off\",kw=3")));
        const string Value = "CASE WHEN state = 'on' THEN kw ELSE 0 END";

        Assert.That(() => test.Query($"SELECT integral({Value}, '1 hour') FROM m"), Throws.InstanceOf<TsdbException>().With.Message.Contains("kw IS NOT NULL"));
        AssertInAllModes(test, $"SELECT integral(CASE WHEN state IS NOT NULL AND kw IS NOT NULL THEN {Value} END, '1 hour') FROM m", "0");
    }

    [Test]
    public async Task StalenessMarker_EndsTheSpanAndIsNoRow([Values] bool isCompacted)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        foreach ((int hour, double value) in new[] { (0, 2), (1, StalenessMarker.Value), (5, 4), (6, double.NaN), (7, 6), (8, StalenessMarker.Value) })
        {
            test.Database.Write(LabelSet.OfMetric("up"), NsOf(hour), value);
        }

        await (isCompacted ? test.Database.CompactAsync() : Task.CompletedTask);

        string[] results = Array.ConvertAll(["2026-01-01", "2026-01-01T02:00:00Z", "2026-01-01T09:00:00Z"], from => test.Query(
            $"SELECT integral(value, INTERVAL '1 hour'), integral(coalesce(value, 9), INTERVAL '1 hour'), round(increase(value), 6), count(*) FROM up " +
            $"WHERE time >= '{from}'", new SqlRequest { Database = "tsdb" }).ToString());
        Assert.That(results, Is.EqualTo(["16 16 4 3i", "14 14 3.2 2i", "null null 0 0i"]));
    }

    [Test]
    public async Task Neighbors_BeyondManySkippedRows_AreFound()
    {
        (int, string)[] rows = [.. Enumerable.Range(-1000, 2001).Select(hour => (hour, $"{hour + 1000},ok={Math.Abs(hour) == 1000}"))];
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m v", rows));

        AssertInAllModes(test, "SELECT round(increase(v), 6), count(*) FROM m WHERE ok AND time::date = '2026-01-01'", "24 0i");
    }

    [Test]
    public async Task ConditionOnTags_AboveTheGroups_AlsoAppliesOutsideTheRange()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(LinesOf("m,id=a v", (-50, "1"), (50, "1")) + LinesOf("m,id=b v", (-50, "2"), (50, "2")));

        const string Means = "SELECT id, time_weighted_avg(v) AS v FROM m WHERE time::date = '2026-01-01' GROUP BY 1";
        AssertInAllModes(test, $"SELECT * FROM ({Means}) WHERE id = 'b'", "b 2");
        AssertInAllModes(test, $"{Means} HAVING upper(id) = 'A'", "a 1");
    }

    [Test]
    public async Task Day_BesideTagSetsThatEndedLongAgo_ReadsNoneOfThem()
    {
        string ended = string.Concat(Enumerable.Range(0, 300).Select(id => LinesOf($"m,id=old{id} v", (-9000, "1"))));
        await using TestDatabase test = await TestDatabase.OpenAsync(ended + LinesOf("m,id=a v", (-4000, "0"), (4000, "8000")));
        await test.Database.CompactAsync();
        var progress = new QueryProgress();

        Answer answer = test.Query("SELECT round(increase(v), 6) FROM m WHERE time::date = '2026-01-01'", TestDatabase.Request with { Progress = progress });

        Assert.That(answer.ToString(), Is.EqualTo("24"));
        Assert.That(progress.SamplesRead, Is.InRange(2, 10));
    }

    [TestCase("SELECT increase(n) FROM m WHERE extract(hour FROM time) < 6", "hourly bins in a subquery")]
    [TestCase("SELECT integral(v, '1 hour') FROM m WHERE time < '1970-01-02' OR time > '1970-01-03'", "must form one range")]
    [TestCase("SELECT increase(n) FROM m WHERE v > 0 OR time > '1970-01-03'", "must form one range")]
    [TestCase("SELECT time_weighted_avg(v) FROM m WHERE state = 'on'", "a condition on the field state can mean two things")]
    [TestCase("SELECT increase(n), integral(v, '1 hour') FROM m WHERE v > 0 OR id = 'a'", "THEN value ELSE 0 END")]
    [TestCase("SELECT increase(n, INTERVAL '0 seconds') FROM m", "greater than zero")]
    [TestCase("SELECT increase(n, 'linear') FROM m", "usage: increase(number")]
    [TestCase("SELECT increase(n) FROM (SELECT * FROM m)", "FROM must be one table")]
    [TestCase("SELECT increase(a.n) FROM m a JOIN m b USING (time)", "FROM must be one table")]
    [TestCase("SELECT increase(1) FROM m", "must be a field")]
    [TestCase("SELECT increase(state) FROM m", "usage: increase(number")]
    [TestCase("SELECT increase(n) FROM m GROUP BY state", "only tags and one bin")]
    [TestCase("SELECT increase(n) FROM m GROUP BY extract(hour FROM time)", "only tags and one bin")]
    [TestCase("SELECT increase(n) FROM m GROUP BY date_trunc('day', time), date_trunc('hour', time)", "only tags and one bin")]
    [TestCase("SELECT increase(n) OVER () FROM m", "takes bins from GROUP BY")]
    [TestCase("SELECT increase(n) FILTER (WHERE v > 10) FROM m", "CASE WHEN")]
    [TestCase("SELECT integral(v) FROM m", "usage: integral(number, unit")]
    [TestCase("SELECT integral(v, INTERVAL '1 month') FROM m", "no fixed length")]
    [TestCase("SELECT integral(v, INTERVAL '0 seconds') FROM m", "greater than zero")]
    [TestCase("SELECT time_weighted_avg(v, 'cubic') FROM m", "must be 'linear'")]
    [TestCase("SELECT increase(n) FROM m GROUP BY date_bin(INTERVAL '1 microsecond', time)", "crosses more than")]
    public async Task Query_WithoutOneRightResult_IsRefused(string query, string reason)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);

        Assert.That(() => test.Query(query), Throws.InstanceOf<TsdbException>().With.Message.Contains(reason));
    }

    [Test]
    public async Task Tag_ThatAnotherWriterSendsAsAField_StillTellsTheTagSetsApart()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,id=a v=1 1\nm,id=b v=100 2\nm,id=a v=3 3\nm,id=b v=110 4\nm id=2,w=2 2");

        Assert.That(test.Query("SELECT increase(v) FROM m").ToString(), Is.EqualTo("12"));
    }

    [Test]
    public async Task TagSet_WithAndWithoutTheDefaultDatabasesLabel_IsFollowedInTheOrderOfTime()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        for (int second = 0; second < 6; second++)
        {
            test.Database.Write(second % 2 == 0 ? LabelSet.OfMetric("up") : LabelSet.OfMetric("up", ("db", "tsdb")), second * 1_000_000_000L, second);
        }

        Assert.That(test.Query("SELECT increase(value) FROM up", new SqlRequest { Database = "tsdb" }).ToString(), Is.EqualTo("5"));
    }

    [Test]
    public async Task RandomTables_InMemoryBlocksAndPacks_AgreeWithTheModel([Values] bool isPacked)
    {
        PackingOptions packing = isPacked ? new() { MinTagSets = 1, MaxFlushedSamples = 1000, MaxCompactedSamples = 1000, GroupRows = 7 } : new();
        foreach (int[] seeds in Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 50, full: 2000, "TSDB_SPAN_TABLES")).Chunk(TablesPerDatabase))
        {
            await using TestDatabase test = await TestDatabase.OpenAsync(
                configure: options => TestDatabase.WithWorkers(WorkerCounts.Of(seeds[0])[0], TestDatabase.With(packing, options)));
            SpanTable[] tables = [.. seeds.Select(seed => new SpanTable(seed, drawsNow: true))];
            ILookup<bool, string> lines = tables.SelectMany(table => table.Lines).Index().ToLookup(line => line.Index % 3 == 0, line => line.Item);
            Func<Task>[] steps =
            [
                () => test.WriteAsync(string.Join('\n', lines[false].Concat(lines[true]))),
                () => test.Database.Storage.FlushAsync(CancellationToken.None),
                () => test.WriteAsync(string.Join('\n', lines[true])), // in memory again, beside the blocks
                () => test.Database.CompactAsync(),
            ];
            foreach ((int step, Func<Task> change) in steps.Index())
            {
                await change();
                foreach ((int i, SpanTable table) in tables.Index())
                {
                    SqlRequest mode = TestDatabase.Modes[(i + step) % TestDatabase.Modes.Length] with { NowNs = table.NowSeconds * 1_000_000_000 };
                    var rows = test.Query(table.Query, mode).Rows.Select(row => ((string)row[0]!, row[1..].Cast<double?>().ToArray()));
                    Assert.That(table.DifferenceFrom(rows), Is.Null, $"step {step}");
                    Assert.That(test.Query(table.ImbalanceQuery, mode).Rows[0][0], Is.LessThan(1e-6), table.ImbalanceQuery);
                }
            }
        }
    }

    // Hours count from 2026-01-01.
    private static long NsOf(int hour) => (1_767_225_600 + (3600L * hour)) * 1_000_000_000;

    private static string LinesOf(string seriesAndField, params (int Hour, string Value)[] rows) =>
        string.Concat(rows.Select(row => $"{seriesAndField}={row.Value} {NsOf(row.Hour)}\n"));

    private static void AssertInAllModes(TestDatabase test, string query, string expected) =>
        Assert.That(TestDatabase.Modes.Select(mode => test.Query(query, mode).ToString()), Is.All.EqualTo(expected), query);
}
