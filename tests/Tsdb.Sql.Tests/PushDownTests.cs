using System.Text;

namespace Tsdb.Sql.Tests;

/// <summary>Each rule must show in the plan, and give the result of reading the whole table. The series span several chunks.</summary>
public sealed class PushDownTests
{
    private const string Minute = "date_bin(INTERVAL '1 minute', time)";

    private TestDatabase _test;

    [OneTimeSetUp]
    public async Task LoadAsync()
    {
        var lines = new StringBuilder();
        var random = new Random(1);
        for (long second = 0; second < 3000; second++)
        {
            long ns = (second * 1_000_000_000) + random.Next(1000);
            string sparse = (second / 200 % 3, random.Next(3)) switch
            {
                (0, _) or (_, 0) => $"s=\"s{second % 7}\"",
                (1, _) or (_, 1) => $"n={second % 5}i",
                _ => $"v={second % 11}",
            };
            lines.Append($"m,host=a,dc=x v={random.Next(400) / 4.0},n={second - 1500}i {ns}\nm,host=b {sparse} {ns + 1}\n");

            // As many values in both fields, at different times.
            lines.Append($"m,host=c,dc=y {(second % 2 == 0 ? "v=1" : "n=1i")} {ns + 2}\n");
        }

        _test = await TestDatabase.OpenAsync(lines + "m,host=d s=\"only\" 5\nm,dc=y u=18446744073709551615u,b=true 7");
        await _test.Database.CompactAsync();
        await _test.WriteAsync("m,host=a,dc=x n=7i 2900500000000\nm,host=b b=false 9000000000000");
        await _test.RunInfluxQLAsync("DELETE FROM m WHERE time > 2950s AND time < 2960s");
    }

    [OneTimeTearDown]
    public ValueTask CloseAsync() => _test.DisposeAsync();

    [TestCase("SELECT v FROM m WHERE dc != 'x'", "matchers=[dc!=\"x\", dc!=\"\"] columns=[v] rows_from=[n, u, s, b]")]
    [TestCase("SELECT count(*) FROM m WHERE dc IS NULL AND (host = 'b' OR host IN ('d', ''))", "matchers=[dc=\"\", host=~")]
    [TestCase("SELECT count(*) FROM m WHERE dc NOT LIKE 'x%' AND host NOT IN ('a', 'b')", "matchers=[dc!~")]
    [TestCase("SELECT count(*) FROM m WHERE dc = 'y' OR upper(host) = 'D'", "series=[")]
    [TestCase("SELECT time FROM m WHERE time < '1970-01-01T00:00:02' OR time BETWEEN '1970-01-01T00:01:00' AND '1970-01-01T00:01:02'", "time=[up to")]
    [TestCase("SELECT v FROM m WHERE n > 1490.5 OR n IN (-3, -4)", "columns=[v] filter=")]
    [TestCase("SELECT host FROM m WHERE v IS NULL AND n IS NULL", "rows_from=[u, s, b]")]
    [TestCase("SELECT host, count(*), count(s), sum(u) FROM m GROUP BY 1", "from_times=[count(*)]")]
    [TestCase("SELECT host, sum(n), avg(n), min(v), max(n) FROM m GROUP BY 1", "from_statistics=[sum(n), avg(n), min(v), max(n)] groups_from=[u, s, b]")]
    [TestCase($"SELECT {Minute}, host, selector_max(v, time), selector_last(v, time) FROM m GROUP BY 1, 2", "from_values=")]
    [TestCase("SELECT date_bin(INTERVAL '40 minutes', time, '1970-01-01T00:45:00'), count(*), sum(v) FROM m GROUP BY 1", "from_statistics=[sum(v)]")]
    [TestCase("SELECT dc, selector_first(s, time), selector_last(v, time) FROM m GROUP BY 1", "from_ends=")]
    [TestCase("SELECT count(*), sum(v) FROM m WHERE false", "time=[none]")]
    [TestCase("SELECT DISTINCT host FROM m WHERE time > '1970-01-01T00:00:01'", "by=[host] groups_from=")]
    [TestCase("SELECT DISTINCT host, dc FROM m", "by=[host, dc] groups_from=")]
    [TestCase($"SELECT {Minute}, upper(dc), median(v), count(DISTINCT host) FROM m GROUP BY 1, 2", "groups_from=[n, u, s, b]")]
    [TestCase("SELECT host, last_value(v ORDER BY time), max(time) FROM m GROUP BY 1", "per_series=[last 1]")]
    [TestCase("SELECT host, min(time), max(time) FROM m GROUP BY 1", "per_series=[first 1, last 1]")]
    [TestCase("SELECT time, v FROM m ORDER BY time DESC LIMIT 7 OFFSET 1", "order=[time DESC] limit=8")]
    [TestCase("SELECT time, v FROM m WHERE n % 100 = 99 ORDER BY time LIMIT 3", "order=[time]")]
    [TestCase("SELECT time, v FROM m ORDER BY host DESC, time LIMIT 5", "per_series=[first 5]")]
    [TestCase("SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY dc ORDER BY time DESC) AS r FROM m) WHERE r <= 3", "per_series=[last 3]")]
    [TestCase("SELECT DISTINCT ON (host) host, v, s FROM m ORDER BY host, time DESC", "per_series=[last 1]")]
    [TestCase("SELECT * FROM (SELECT host, max(v) FROM m GROUP BY 1 UNION ALL SELECT dc, 1 FROM m) WHERE host = 'a'", "matchers=[host=\"a\"]")]
    [TestCase("SELECT x.v, y.n FROM m x LEFT JOIN m y ON x.time = y.time AND x.host = y.host WHERE x.host = 'd'", "[host=\"d\"] columns=[host, n, time]")]
    [TestCase("SELECT count(*) FROM (SELECT n FROM m WHERE n != 0) WHERE 10 / n > 1", "Filter (10 / n) > 1")]
    [TestCase("SELECT count(*) FROM (SELECT host FROM m ORDER BY time LIMIT 9) WHERE host = 'a'", "Filter host = 'a'")]
    public void Query_WithARule_ShowsItAndKeepsTheResult(string query, string planned)
    {
        Answer expected = _test.Query(query, TestDatabase.Request with { PushesDown = false });

        Assert.That(expected.Rows, Is.Not.Empty);
        Assert.That(_test.Query(query).DifferenceFrom(expected.Rows, isOrdered: query.Contains("LIMIT", StringComparison.Ordinal)), Is.Null);
        Assert.That(_test.Query("EXPLAIN " + query).ToString(), Does.Contain(planned));
    }

    [TestCase("SELECT v FROM m WHERE n > 3 OR s IS NOT NULL")]
    [TestCase("SELECT v FROM m WHERE n % 2 = 1")]
    [TestCase("SELECT stddev(v), sum(v * n) FROM m")]
    public void Query_ThatIgnoresNullRows_ReadsNoOtherField(string query) => Assert.That(_test.Query("EXPLAIN " + query).ToString(), Does.Not.Contain("_from"));

    [Test]
    public async Task Selector_OfSeveralSeriesAtOneTime_TakesTheGreatestValueInEachMode()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,h=a v=1,s=\"x\" 1\nm,h=b v=3,s=\"z\" 1\nm,h=c v=2,s=\"y\" 1");

        Assert.That(
            TestDatabase.Modes.Select(mode => test.Query("SELECT selector_first(v, time), selector_last(s, time) FROM m", mode).ToString()),
            Is.All.EqualTo("3 1 z 1"));
    }
}
