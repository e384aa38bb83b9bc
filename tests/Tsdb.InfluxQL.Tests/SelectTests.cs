using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Tests;

/// <summary>What responses of InfluxDB 1.6 cannot show: unsigned fields, data from other protocols, and the extensions.</summary>
public sealed class SelectTests
{
    [TestCase("SELECT u FROM m", "m: 10 18446744073709551615u, 20 18446744073709551613u, 30 2u")]
    [TestCase("SELECT max(u), min(u), spread(u), percentile(u, 50) FROM m", "m: 0 18446744073709551615u 2u 18446744073709551613u 18446744073709551613u")]
    [TestCase("SELECT u - 1 FROM m WHERE u > 18446744073709551614", "m: 10 18446744073709551614u")]
    [TestCase("SELECT difference(u) FROM m LIMIT 1; SELECT non_negative_derivative(u) FROM m", "m: 20 -2i; ")]
    [TestCase("SELECT sum(u) FROM m WHERE time > 20s; SHOW FIELD KEYS", "m: 20 2u; m: u unsigned")]
    public async Task Select_UnsignedField_IsExact(string query, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m u=18446744073709551615u 10\nm u=18446744073709551613u 20\nm u=2u 30");

        Assert.That(await test.RunAsync(query), Is.EqualTo(expected));
    }

    [TestCase("SHOW TAG VALUES FROM m WITH KEY = id", "m: id on")]
    [TestCase("SHOW TAG VALUES CARDINALITY FROM m WITH KEY = id", "m: 1i")]
    [TestCase("SHOW TAG KEYS FROM m", "m: id")]
    [TestCase("SHOW MEASUREMENTS", "measurements: m")]
    [TestCase("SHOW SERIES FROM m", ": m,id=on")]
    public async Task Show_WithATime_OmitsWhatHasRowsOnlyBeforeAndAfterIt(string statement, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("""
            m,id=off,old=x v=1,s="a" 10
            m,id=on v=1 20
            m,id=off,old=x v=2,s="b" 30
            quiet v=1 10
            quiet v=1 30
            """);

        Assert.That(await test.RunAsync($"{statement} WHERE time > 15s AND time < 25s"), Is.EqualTo(expected));
        await test.Database.CompactAsync();
        Assert.That(await test.RunAsync($"{statement} WHERE time > 15s AND time < 25s"), Is.EqualTo(expected));
    }

    [TestCase("SHOW MEASUREMENTS; SHOW FIELD KEYS FROM up", "measurements: cpu_idle, up; up: value float")]
    [TestCase("SELECT * FROM up", "up: 10 a 1, 30 a 0")]
    [TestCase("SELECT last(value) FROM up; SELECT value FROM up ORDER BY time DESC LIMIT 2", "up: 30 0; up: 30 0, 10 1")]
    [TestCase("SELECT idle FROM cpu WHERE idle > 1", "cpu: 10 7")]
    [TestCase("SHOW TAG VALUES FROM cpu WITH KEY = job", "cpu_idle: job b")]
    [TestCase("DELETE FROM /^cpu$/; DELETE FROM up; SHOW MEASUREMENTS", "; ; measurements: cpu_idle")]
    [TestCase("SELECT value FROM up GROUP BY __name__ LIMIT 1; SELECT * FROM d..up", "up,__name__=: 10 1; ")]
    public async Task Select_MetricsOutsideOfTheCatalog_AreMeasurementsOfTheDefaultDatabase(string query, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        foreach ((int seconds, double value) in new[] { (10, 1), (20, double.NaN), (30, 0), (40, StalenessMarker.Value) })
        {
            test.Database.Write(LabelSet.OfMetric("up", ("job", "a")), seconds * Timestamps.NsPerSecond, value);
        }

        test.Database.Write(LabelSet.OfMetric("cpu_idle", ("job", "b")), 10 * Timestamps.NsPerSecond, 7);

        Assert.That(await test.RunAsync(query, new InfluxQueryParameters()), Is.EqualTo(expected));
    }

    [Test]
    public async Task Select_DataFromBeforeTheCatalog_GetsTheTypeOfTheFirstLineWhereItFits()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        foreach ((string metric, int seconds, double value) in new[] { ("m_i", 10, 3), ("m_i", 20, 2.5), ("m_b", 10, 1), ("m_b", 20, 7) })
        {
            test.Database.Write(LabelSet.OfMetric(metric, ("db", "d")), seconds * Timestamps.NsPerSecond, value);
        }

        await test.WriteAsync("m i=4i,b=false 30");

        Assert.That(await test.RunAsync("SELECT i, b FROM m; SELECT sum(i) FROM m"), Is.EqualTo("m: 10 3i true, 20 2.5 7, 30 4i false; m: 0 9.5"));
    }

    [TestCase("SELECT v FROM m ORDER BY v", "m: 20 1, 40 2, 10 3")]
    [TestCase("SELECT v, s AS state FROM m ORDER BY state DESC LIMIT 2 OFFSET 1", "m: 10 3 a, 20 1 null")]
    [TestCase("SELECT max FROM (SELECT max(v) FROM m GROUP BY h) ORDER BY max DESC LIMIT 1", "m: 10 3")]
    [TestCase("SELECT first(v) FROM (SELECT v FROM m ORDER BY v LIMIT 2)", "m: 20 1")]
    [TestCase("SELECT v FROM m ORDER BY s", "error: ORDER BY takes time or a column of the result, and there is no column s")]
    public async Task Select_OrderByAColumn_SortsBeforeTheLimit(string query, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,h=a v=3,s=\"a\" 10\nm,h=b v=1 20\nm,h=a s=\"b\" 30\nm,h=b v=2 40");

        Assert.That(await test.RunAsync(query), Is.EqualTo(expected));
    }

    [TestCase(0, "m,h=a: 120 null, 180 3")]
    [TestCase(100, "m,h=a: 120 2, 180 3")]
    [TestCase(120, "m,h=a: 120 2, 180 3 | m,h=b: 120 9, 180 9")]
    public async Task Select_FillPrevious_StartsWithinTheLookback(int lookbackSeconds, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            "m,h=a v=1 10\nm,h=a v=2 70\nm,h=a v=3 190\nm,h=b v=9 10",
            options => options with { InfluxQL = new() { FillPreviousLookback = TimeSpan.FromSeconds(lookbackSeconds) } });

        Assert.That(await test.RunAsync("SELECT last(v) FROM m WHERE time >= 2m AND time < 4m GROUP BY time(1m), h fill(previous)"), Is.EqualTo(expected));
    }

    [TestCase("time < 20s OR time > 50s", 1)]
    [TestCase("v = 2 OR v = 1 AND time < 20s", 0)]
    public async Task Select_TimeBelowOr_WarnsIfTheRangeIsEmpty(string condition, int warnings)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=1 10");

        using InfluxResult result = await test.Database.QueryInfluxQLAsync($"SELECT v FROM d..m WHERE {condition}");

        Assert.That(result.Statements[0].Warnings, Has.Count.EqualTo(warnings));
        Assert.That(result.Statements[0].Series, Has.Count.EqualTo(1 - warnings));
    }

    [Test]
    public async Task Select_InATenant_SeesOnlyItsOwnSchemaAndValues()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        TimeSeriesDatabase tenant = test.Database.ForTenant(new TenantId(7));
        test.Database.WriteLineProtocol("m v=1i,own=\"default\" 0"u8);
        tenant.WriteLineProtocol("m v=\"seven\" 0"u8);

        using InfluxResult result = await tenant.QueryInfluxQLAsync("SELECT * FROM m; DROP MEASUREMENT m");

        Assert.That(TestDatabase.Print(result.Statements[0]), Is.EqualTo("m: 0 seven"));
        Assert.That(await test.RunAsync("SELECT * FROM tsdb..m"), Is.EqualTo("m: 0 default 1i"));
    }
}
