using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;

namespace Tsdb.Sql.Tests;

public sealed class BindingTests
{
    private static readonly Dictionary<string, BoundValue> Parameters = new()
    {
        ["hosts"] = new BoundList([FieldValue.From("a"), FieldValue.From("' OR true --")]),
        ["none"] = new BoundList([]),
        ["step"] = BoundDuration.Of(20),
        ["1"] = new BoundScalar(FieldValue.From("2")),
    };

    private TestDatabase _test = null!;

    [OneTimeSetUp]
    public async Task OpenAsync() => _test = await TestDatabase.OpenAsync("""
        m,host=a n=0i,text="x",Load=1 10
        m,host=a n=2i,text="7" 20
        m,host=b n=4i,text="7" 30
        """);

    [OneTimeTearDown]
    public async Task CloseAsync() => await _test.DisposeAsync();

    [TestCase("SELECT n FROM m WHERE host IN ($hosts) AND n NOT IN $none ORDER BY 1", "0i, 2i")]
    [TestCase("SELECT date_bin($step, time) FROM m WHERE n >= $1 LIMIT $1", "20, 20")]
    [TestCase("SELECT n = 0 OR 4 / n = 1, coalesce(\"Load\", 4 / n) FROM m ORDER BY time", "True 1, False 2, True 1")]
    [TestCase("SELECT sum(CASE WHEN n > 0 THEN text::int WHEN n < 0 THEN 1 / 0 END) FROM m", "14i")]
    [TestCase("SELECT count(*) FROM m WHERE n NOT IN (SELECT \"Load\" FROM m)", "0i")]
    [TestCase("SELECT EXISTS (SELECT * FROM m), EXISTS (SELECT 1 FROM m WHERE n > 9)", "True False")]
    [TestCase("SELECT s.value, (s).time FROM (SELECT selector_max(n, time) AS s FROM m)", "4i 30")]
    [TestCase("SELECT k, a.k FROM (VALUES (1)) a(k) FULL JOIN (VALUES (2)) b(k) USING (k) ORDER BY 1", "1i 1i, 2i null")]
    [TestCase("SELECT to_timestamp_millis(time + INTERVAL '2s')::bigint, from_unixtime(n)::double FROM m WHERE n = 4", "2000i 4")]
    [TestCase("SELECT '1970-01-01T00:00:02'::timestamp(6)::bigint, to_timestamp_seconds(-3)::bigint", "2000000i -3i")]
    [TestCase("SELECT concat_ws(NULL, 'a'), concat_ws('-', NULL, 'a', 'b')", "null a-b")]
    [TestCase("SELECT max(n) AS n FROM m GROUP BY host HAVING n > 2", "4i")]
    [TestCase("SELECT -n AS n FROM m GROUP BY -n HAVING -n < -1 ORDER BY -n", "-4i, -2i")]
    [TestCase("SELECT 'a%' LIKE 'a!%' ESCAPE '!', 0.0 / 0 > 1e308, 18446744073709551615 % 10", "True True 5i")]
    [TestCase("""
        SELECT day::text, n FROM (SELECT date_bin_wallclock_gapfill(INTERVAL '1 day', tz(time, 'Asia/Tokyo')) AS day, count(*) AS n
        FROM (SELECT * FROM m WHERE time >= '1970-01-01') WHERE time < '1970-01-02' GROUP BY 1) ORDER BY 1
        """, "1970-01-01T00:00:00+09:00 3i, 1970-01-02T00:00:00+09:00 0i")]
    public void Query_InEachMode_HasTheRows(string query, string rows) => Assert.That(
        TestDatabase.Modes.Select(mode => _test.Query(query, mode with { Values = Parameters.GetValueOrDefault }).ToString()), Is.All.EqualTo(rows));

    [Test]
    public void Describe_RepeatedNamesAndAFailingSubquery_GivesUniqueNamesWithoutRunning() => Assert.That(
        _test.Database.Open.Sql.Describe("SELECT a.n, b.n, (SELECT 1 / n FROM m) AS n FROM m a, m b", TestDatabase.Request, default).Select(c => c.Name),
        Is.EqualTo(["n", "b.n", "n:3"]));

    [Test]
    public void Describe_CastOfAColumn_HasItsPlainNameUnlessThatIsTaken() => Assert.That(
        _test.Database.Open.Sql.Describe("SELECT n::decimal, time, time::date FROM m", TestDatabase.Request, default).Select(c => c.PlainName ?? c.Name),
        Is.EqualTo(["n", "time", "m.time"]));

    [Test]
    public void Describe_OrderedAggregate_HasTheOrderInItsName() => Assert.That(
        _test.Database.Open.Sql.Describe("SELECT first_value(n ORDER BY time DESC) FROM m", TestDatabase.Request, default)[0].Name,
        Is.EqualTo("first_value(m.n) ORDER BY [m.time DESC NULLS FIRST]"));

    [Test]
    public void Query_NegativeDifferenceOfUnsigned_NamesTheRemedy() => Assert.That(
        () => _test.Query("SELECT 1::bigint unsigned - 3::bigint unsigned"),
        Throws.Exception.With.Message.Contains("1 - 3 is negative, but both are unsigned: cast"));

    [TestCase("SELECT »TOP 5 n FROM m", "use LIMIT")]
    [TestCase("»DESCRIBE m", "use SHOW COLUMNS")]
    [TestCase("SELECT »hots FROM m", "did you mean \"host\"")]
    [TestCase("SELECT »Load FROM m", "did you mean \"Load\"")]
    [TestCase("SELECT * FROM »mm", "did you mean \"m\"")]
    [TestCase("SELECT n, »FROM m", "expected an expression")]
    [TestCase("SELECT n FROM m WHERE (n > 1»", "expected )")]
    [TestCase("SELECT n FROM m »EXCEPT SELECT 1", "EXCEPT is not supported")]
    [TestCase("SELECT 1 FROM m »NATURAL JOIN m b", "NATURAL JOIN is not supported")]
    [TestCase("SELECT 1 FROM m LEFT »SEMI JOIN m b ON true", "SEMI JOIN is not supported")]
    [TestCase("SELECT n FROM m GROUP BY »ROLLUP (n)", "ROLLUP is not supported")]
    [TestCase("SELECT sum(n) OVER (ORDER BY n »GROUPS 1 PRECEDING) FROM m", "GROUPS is not supported")]
    [TestCase("SELECT (SELECT 1 FROM m b WHERE b.n = »m.n) FROM m", "correlated")]
    [TestCase("SELECT * FROM »generate_series(1, 2)", "table function")]
    [TestCase("SELECT time::»time FROM m", "type time is not supported")]
    [TestCase("SELECT 2 »^ 3", "operator ^")]
    [TestCase("SELECT 1; »SELECT 2", "second statement")]
    [TestCase("SELECT »INTERVAL '1 month'", "months")]
    [TestCase("SELECT sum(»max(n)) FROM m", "not allowed")]
    [TestCase("SELECT »locf(max(n)) FROM m", "date_bin_gapfill")]
    [TestCase("SELECT »selector_last(n, time) + 1 FROM m", "['value']")]
    [TestCase("SELECT DISTINCT host FROM m ORDER BY »n", "DISTINCT")]
    [TestCase("SELECT 1 FROM m »ASOF JOIN m b ON m.n = b.n", "inequality")]
    public void Query_Invalid_NamesTheCauseAtItsPosition(string marked, string cause)
    {
        string[] parts = marked.Split('»');

        QuerySyntaxException error = Assert.Throws<QuerySyntaxException>(() => _test.Query(string.Concat(parts)));

        Assert.That(error.Reason, Does.Contain(cause));
        Assert.That(error.Span.Start, Is.EqualTo(parts[0].Length));
    }

    // Each would take minutes.
    [TestCase("ltrim(repeat('a', 4000000), repeat('b', 4000000) || 'a')")]
    [TestCase("repeat('ab', 4000000) ~ repeat('[ab]{1000}', 5) || '[cd]'")]
    public void Query_CanceledWithinOneHugeString_Stops(string expression)
    {
        using var cancellation = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));

        Assert.Catch<OperationCanceledException>(() => _test.Query($"SELECT {expression}", cancellationToken: cancellation.Token));
    }

    [TestCase("nullif(", ", 1)", 60)]
    [TestCase("(", " BETWEEN 0 AND 1)::int", 60)]
    [TestCase("CASE ", " WHEN 1 THEN 1 WHEN 2 THEN 2 END", 60)]
    [TestCase("- ", "", 20_000)]
    [TestCase("", " + 1", 20_000)]
    [TestCase("repeat(", ", 1000000000)", 2)]
    public void Query_ThatGrowsWithoutBound_HitsALimit(string before, string after, int times) => Assert.That(
        () => _test.Query($"SELECT {string.Concat(Enumerable.Repeat(before, times))}n{string.Concat(Enumerable.Repeat(after, times))} FROM m"),
        Throws.InstanceOf<TsdbException>().With.Message.Contains("limit"));
}
