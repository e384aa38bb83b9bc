using Tsdb.Query.Syntax;

namespace Tsdb.Sql.Tests;

/// <summary>Everyday queries by bins, zones and durations give what their author means, or are refused.</summary>
public sealed class TimeGroupingTests
{
    private const string Hours = "time >= '2026-10-01T10:00:00Z' AND time < '2026-10-01T12:00:00Z'";
    private const string Missing = "SELECT extract(hour FROM date_bin_gapfill(INTERVAL '1 hour', time)), ";
    private const string ByHour = "GROUP BY date_bin_gapfill(INTERVAL '1 hour', time)";

    // At 10:00, 10:15 and 15:00 on October 1, 2026. The last is 01:00 of the next day in Sydney.
    private const string Lines = """
        power,meter=a,site=x kwh=1i 1790848800000000000
        power,meter=a,site=x kwh=2i 1790849700000000000
        power,meter=b,site=x kwh=10i 1790866800000000000
        """;

    private TestDatabase _test = null!;

    [OneTimeSetUp]
    public async Task OpenAsync() => _test = await TestDatabase.OpenAsync(Lines);

    [OneTimeTearDown]
    public async Task CloseAsync() => await _test.DisposeAsync();

    [TestCase("SELECT date_trunc('day', time AT TIME ZONE 'Australia/Sydney') FROM power")]
    [TestCase("SELECT date_bin(INTERVAL '1 hour', time) AT TIME ZONE 'Australia/Sydney' FROM power")]
    [TestCase("SELECT max(time) AT TIME ZONE 'Australia/Sydney' FROM power")]
    [TestCase("SELECT t AT TIME ZONE 'Australia/Sydney' FROM (SELECT time + INTERVAL '1 hour' AS t FROM power)")]
    [TestCase("SELECT (SELECT max(time) FROM power) AT TIME ZONE 'Australia/Sydney'")]
    public void AtTimeZone_OfAStoredTime_IsRefusedWithBothMeanings(string query) => Assert.That(
        () => _test.Query(query),
        Throws.TypeOf<QuerySyntaxException>().With.Message.Contains("tz(time, 'Australia/Sydney')").And.Message.Contains("to_local_time(time)"));

    [TestCase("time AT TIME ZONE 'UTC' AT TIME ZONE 'Australia/Sydney'", "2026-10-02T01:00:00+10:00")]
    [TestCase("to_local_time(time) AT TIME ZONE 'Australia/Sydney'", "2026-10-01T15:00:00+10:00")]
    [TestCase("date_bin(INTERVAL '1 day', to_local_time(tz(time, 'Australia/Sydney'))) AT TIME ZONE 'Australia/Sydney'", "2026-10-02T00:00:00+10:00")]
    [TestCase("TIMESTAMP '2026-10-01 12:00:00' AT TIME ZONE 'Australia/Sydney'", "2026-10-01T12:00:00+10:00")]
    public void AtTimeZone_OfAZonedTimeOrAClockReading_HasItsMeaning(string expression, string text) =>
        AssertRows($"SELECT ({expression})::text FROM power WHERE meter = 'b'", text);

    [TestCase("date_bin(INTERVAL '1 hour', time)", "time", "3i, 10i")]
    [TestCase("time_bucket('1 hour', time)", "site, time", "3i, 10i")]
    [TestCase("date_trunc('day', tz(time, 'Australia/Sydney'))", "time", "3i, 10i")]
    [TestCase("time::date", "time", "13i")]
    [TestCase("extract(hour FROM time)", "time", "3i, 10i")]
    [TestCase("date_bin(INTERVAL '1 hour', time)", "power.time", "1i, 2i, 10i")]
    [TestCase("max(time)", "time", "1i, 2i, 10i")]
    public void GroupBy_TimeBesideAnAliasOfThatName_MeansTheBin(string item, string keys, string sums) =>
        AssertRows($"SELECT kwh FROM (SELECT {item} AS time, sum(kwh) AS kwh FROM power GROUP BY {keys}) ORDER BY kwh", sums);

    [TestCase($"{Missing} count(*), avg(kwh), locf(max(kwh)) FROM power WHERE meter = 'b' AND {Hours} {ByHour}", "10i 0i null null, 11i 0i null null")]
    [TestCase($"{Missing} meter, count(*) FROM power WHERE meter = 'b' AND {Hours} {ByHour}, meter", "10i b 0i, 11i b 0i")]
    [TestCase($"{Missing} meter, locf(sum(kwh)) FROM power WHERE meter IN ('a', 'b') AND site = 'x' AND {Hours} {ByHour}, meter, site",
        "10i a 3i, 11i a 3i, 10i b null, 11i b null")]
    [TestCase($"{Missing} meter, count(*) FROM power WHERE meter IN ('a', 'b') AND meter != 'b' AND {Hours} {ByHour}, meter", "10i a 2i, 11i a 0i")]
    [TestCase($"{Missing} meter, count(*) FROM power WHERE site = 'x' AND {Hours} {ByHour}, meter", "10i a 2i, 11i a 0i")]
    [TestCase($"{Missing} count(*) FROM power WHERE time >= '2026-10-02' AND time < '2026-10-01' {ByHour}", "")]
    public void GapFilling_OfAGroupThatTheQueryNames_HasItsBinsWithoutAnyRow(string query, string rows) => AssertRows(query, rows);

    [TestCase("day", 69)]
    [TestCase("hour", 23)]
    [TestCase("minute", 30)]
    [TestCase("second", 5)]
    [TestCase("millisecond", 5500)]
    public void Extract_FromADuration_IsThatPartAsInPostgreSql(string part, int value) => AssertRows(
        $"SELECT extract({part} FROM b - a), extract({part} FROM a - b) FROM (VALUES (TIMESTAMP '2026-01-01', TIMESTAMP '2026-03-11T23:30:05.5')) v(a, b)",
        $"{value}i -{value}i");

    private void AssertRows(string query, string rows) =>
        Assert.That(TestDatabase.Modes.Select(mode => _test.Query(query, mode).ToString()), Is.All.EqualTo(rows));
}
