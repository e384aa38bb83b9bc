using Tsdb.Model.Errors;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests;

/// <summary>A join or window that streams gives the rows of one that holds its input, which the other tests compare with DuckDB.</summary>
public sealed class StreamingTests
{
    private const string Window = "PARTITION BY k ORDER BY time, id";

    private TestDatabase _test = null!;

    [OneTimeSetUp]
    public async Task OpenAsync()
    {
        // Times repeat between series, one key is absent, and the last series ends early.
        var random = new Random(TestSize.Seed);
        string[] tags = ["id=1,k=a", "id=2,k=a", "id=3,k=b", "id=4", "id=5,k=c"];
        IEnumerable<string> left =
            from time in Enumerable.Range(0, 6000)
            from series in Enumerable.Range(0, time < 100 ? 5 : 4)
            where random.Next(2) == 0
            select $"l,{tags[series]} n={time}i{(random.Next(3) == 0 ? "" : $",v={random.Next(100)}i")} {time}";
        IEnumerable<string> right =
            from time in Enumerable.Range(50, 12_000)
            where random.Next(3) > 0
            select $"r{(time % 7 == 0 ? "" : $",k={"abd"[random.Next(3)]}")} w={time}i,s=\"s{time % 13}\" {time}";
        _test = await TestDatabase.OpenAsync(string.Join('\n', left.Concat(right)));
    }

    [OneTimeTearDown]
    public async Task CloseAsync() => await _test.DisposeAsync();

    [TestCase($"lag(v) OVER ({Window}), lag(v, 3, -1) OVER ({Window})")]
    [TestCase($"lead(v) OVER ({Window}), lead(n, 40) OVER ({Window}), lag(n, -2) OVER ({Window})")]
    [TestCase($"lag(v, 2) IGNORE NULLS OVER ({Window}), lead(v, 2) IGNORE NULLS OVER ({Window}), lag(n) OVER ({Window})")]
    [TestCase($"sum(v) OVER ({Window} ROWS 5 PRECEDING), max(v) OVER ({Window} ROWS BETWEEN 3 FOLLOWING AND 900 FOLLOWING)")]
    [TestCase($"first_value(v) OVER ({Window} ROWS BETWEEN 7 PRECEDING AND 2 PRECEDING), count(*) OVER ({Window} ROWS CURRENT ROW)")]
    [TestCase("sum(v) OVER (PARTITION BY k ORDER BY time RANGE BETWEEN INTERVAL '30 nanoseconds' PRECEDING AND CURRENT ROW)")]
    [TestCase("count(v) OVER (ORDER BY time DESC RANGE BETWEEN INTERVAL '5 nanoseconds' PRECEDING AND INTERVAL '700 nanoseconds' FOLLOWING)")]
    [TestCase("lag(n) OVER (PARTITION BY id, v % 3 ORDER BY tz(time, 'Asia/Tokyo') DESC)")]
    [TestCase($"lag(v) OVER ({Window}), lead(v) OVER (PARTITION BY id ORDER BY time)")]
    public void Window_Streamed_HasTheSameRows(string calls) => AssertStreams($"SELECT time, id, {calls} FROM l");

    [Test]
    public void AsOfJoin_Streamed_HasTheSameRows(
        [Values("", "LEFT")] string kind,
        [Values(
            "l.k = r.k AND l.time >= r.time", "l.k = r.k AND l.time > r.time", "l.time <= r.time", "r.k = l.k AND r.time > l.time",
            "l.k = r.k AND l.time >= r.time AND l.time - r.time <= INTERVAL '2 nanoseconds'")] string condition) =>
        AssertStreams($"SELECT l.time, l.id, r.w, r.s FROM l ASOF {kind} JOIN r ON {condition}");

    [TestCase("SELECT l.time, r.w FROM l ASOF LEFT JOIN r ON l.k = r.k AND l.time >= r.time WHERE id = '1' ORDER BY 1")]
    [TestCase("SELECT time, v - lag(v) OVER (PARTITION BY k ORDER BY time) FROM l WHERE id = '3' ORDER BY time")]
    [TestCase("SELECT l.time, w - lag(w) OVER (ORDER BY l.time) FROM l ASOF JOIN r ON l.time >= r.time WHERE id = '2' ORDER BY 1")]
    public void SortByTime_AboveAStream_KeepsItsOrder(string query)
    {
        Assert.That(_test.Query($"EXPLAIN {query}").ToString(), Does.Match("Sort .* streams="));
        AssertStreams(query, isOrdered: true);
    }

    [TestCase("sum(v) OVER (ORDER BY time)")]
    [TestCase("row_number() OVER (ORDER BY time)")]
    [TestCase("lag(v) OVER (ORDER BY n)")]
    public void Window_OfUnboundedReach_DoesNotStream(string call) =>
        Assert.That(_test.Query($"EXPLAIN SELECT {call} FROM l").ToString(), Does.Not.Contain("streams="));

    [TestCase("t.time >= q.time AND t.time - q.time <= INTERVAL '5 nanoseconds'", "10 null, 20 2")]
    [TestCase("q.time >= t.time - INTERVAL '5 nanoseconds' AND t.time >= q.time", "10 null, 20 2")]
    [TestCase("q.time BETWEEN t.time - INTERVAL '9 nanoseconds' AND t.time", "10 1, 20 2")]
    [TestCase("t.time <= q.time AND q.time < t.time + INTERVAL '9 nanoseconds'", "10 2, 20 null")]
    public async Task AsOfJoin_WithATolerance_KeepsTheRowsWithoutANearPartner(string condition, string rows)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("t v=1 10\nt v=1 20\nq v=1 1\nq v=2 18\nq v=3 29");
        Assert.That(test.Query($"SELECT t.time, q.v FROM t ASOF LEFT JOIN q ON {condition} ORDER BY 1").ToString(), Is.EqualTo(rows));
    }

    [TestCase("l.time - r.time >= INTERVAL '1 second'")]
    [TestCase("r.w > 5")]
    public void AsOfJoin_WithAConditionThatIsNoTolerance_NamesOne(string condition) => Assert.That(
        () => _test.Query($"SELECT 1 FROM l ASOF JOIN r ON l.time >= r.time AND {condition}"), Throws.Exception.With.Message.Contain("a tolerance such as"));

    [Test]
    public async Task Query_LargerThanItsMemoryLimit_CompletesOnlyIfItStreams()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            string.Join('\n', Enumerable.Range(0, 300_000).Select(i => $"m,k={i % 3} v={i}i {i}")),
            options => options with { Query = options.Query with { MaxBytesPerQuery = 4 << 20 } });

        Assert.That(test.Query("SELECT sum(d) FROM (SELECT v - lag(v) OVER (PARTITION BY k ORDER BY time) AS d FROM m)").ToString(), Is.EqualTo("899991i"));
        Assert.That(test.Query("SELECT sum(a.v - b.v) FROM m a ASOF JOIN m b ON a.k = b.k AND a.time > b.time").ToString(), Is.EqualTo("899991i"));
        Assert.That(() => test.Query("SELECT max(d) FROM (SELECT lag(v) OVER (ORDER BY v) AS d FROM m)"), Throws.InstanceOf<LimitExceededException>());
        Assert.That(
            () => test.Query($"SELECT {string.Concat(Enumerable.Repeat("a.*, ", 1000))}1 FROM (SELECT v AS {new string('x', 10_000)} FROM m LIMIT 1) a"),
            Throws.InstanceOf<LimitExceededException>());
    }

    private void AssertStreams(string query, bool isOrdered = false)
    {
        Assert.That(_test.Query($"EXPLAIN {query}").ToString(), Does.Contain("streams="));
        List<object?[]> held = _test.Query(query, TestDatabase.Request with { PushesDown = false }).Rows;
        Assert.That(held, Has.Count.GreaterThan(500));
        foreach (int batchRows in (int[])[4096, 37])
        {
            Answer streamed = _test.Query(query, TestDatabase.Request with { HeldBytes = 0, BatchRows = batchRows });
            Assert.That(streamed.DifferenceFrom(held, isOrdered), Is.Null, $"TSDB_SEED={TestSize.Seed}");
        }
    }
}
