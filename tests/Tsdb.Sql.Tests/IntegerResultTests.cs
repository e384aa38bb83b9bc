namespace Tsdb.Sql.Tests;

/// <summary>A function of integers loses neither a fraction nor a sign.</summary>
public sealed class IntegerResultTests
{
    private const string Gaps = "FROM m WHERE time >= '1970-01-01' AND time <= '1970-01-01T00:02:00Z' GROUP BY date_bin_gapfill('1 minute', time)";

    private TestDatabase _test = null!;

    [OneTimeSetUp]
    public async Task OpenAsync() => _test = await TestDatabase.OpenAsync("m n=1i,u=1u 0\nm n=2i,u=2u 120000000000");

    [OneTimeTearDown]
    public async Task CloseAsync() => await _test.DisposeAsync();

    [TestCase("median(n) FROM m", "1.5")]
    [TestCase("approx_median(u) FROM m", "1.5")]
    [TestCase("median(n) OVER (ORDER BY time) FROM m", "1.0 1.5")]
    [TestCase("approx_percentile_cont(n, 0.25) FROM m", "1.25")]
    [TestCase("percentile_disc(u, 0.75) FROM m", "2")]
    [TestCase($"interpolate(max(n)) {Gaps}", "1.0 1.5 2.0")]
    [TestCase($"interpolate(sum(u)) {Gaps}", "1.0 1.5 2.0")]
    [TestCase("lag(n, 1, 0.5) OVER (ORDER BY time) FROM m", "0.5 1.0")]
    [TestCase("lead(u, 1, n / 4.0) OVER (ORDER BY time) FROM m", "0.5 2.0")]
    [TestCase("lag(u, 1, -1) OVER (ORDER BY time) FROM m", "-1 1")]
    [TestCase("lag(n, 1, 0) OVER (ORDER BY time) FROM m", "0 1")]
    [TestCase("lag(time::date, 1, time + INTERVAL '1 hour') OVER (ORDER BY time) FROM m", "1970-01-01T00:00:00 1970-01-01T01:00:00")]
    [TestCase("row_number() OVER (ORDER BY n) - rank() OVER (ORDER BY n DESC) FROM m", "-1 1")]
    [TestCase("dense_rank() OVER (ORDER BY n) - ntile(2) OVER (ORDER BY n DESC) FROM m", "-1 1")]
    public void Function_OfIntegers_IsNotTruncated(string select, string expected) =>
        Assert.That(_test.Query($"SELECT string_agg(x::text, ' ' ORDER BY x) FROM (SELECT {select}) t(x)").ToString(), Is.EqualTo(expected));
}
