namespace Tsdb.Sql.Tests;

/// <summary>A zone changes how a time is shown and divided, but never which instant it is.</summary>
public sealed class InstantTests
{
    private const string Local = "tz(time, 'Europe/Berlin')";
    private const string Hours = $"(SELECT date_trunc('hour', {Local}) AS hour FROM energy) h";

    private TestDatabase _test = null!;

    // Hours from 2026-06-30T22:00Z, which is midnight in Berlin. The energy is measured 10 minutes after each.
    [OneTimeSetUp]
    public async Task OpenAsync() => _test = await TestDatabase.OpenAsync(string.Join('\n', Enumerable.Range(0, 4).Select(
        hour => $"spot cents={hour}i {1782856800 + (hour * 3600)}000000000\nenergy kwh=1 {1782857400 + (hour * 3600)}000000000")));

    [OneTimeTearDown]
    public async Task CloseAsync() => await _test.DisposeAsync();

    [TestCase($"{Local} = time AND time = {Local} AND {Local} = tz(time, 'Asia/Tokyo')", 4)]
    [TestCase($"{Local} < time OR {Local} > time OR {Local} IS DISTINCT FROM time", 0)]
    [TestCase($"{Local} BETWEEN time AND time AND time IN ({Local}, now())", 4)]
    [TestCase($"{Local} - time = INTERVAL '0 hours' AND time - {Local} = INTERVAL '0 hours'", 4)]
    [TestCase($"greatest({Local}, time) = time AND least(time, {Local}) = time AND coalesce(time, {Local}) = time", 4)]
    [TestCase($"nullif({Local}, time) IS NULL AND CASE WHEN cents > 1 THEN time ELSE {Local} END = time", 4)]
    [TestCase($"CASE time WHEN {Local} THEN true END AND date_diff('hour', time, {Local}) = 0", 4)]
    [TestCase($"{Local} IN (SELECT time FROM spot) AND time IN (SELECT {Local} FROM spot)", 4)]
    [TestCase($"{Local} = (SELECT max(time) FROM spot) AND cents = 3", 1)]
    [TestCase($"{Local} >= TIMESTAMP '2026-07-01T00:00:00Z'", 2)]
    [TestCase($"tz({Local}, 'Asia/Tokyo') < TIMESTAMP '2026-06-30T23:00:00'", 1)]
    [TestCase($"{Local} >= '2026-07-01' AND {Local} >= DATE '2026-07-01'", 4)]
    [TestCase("date_diff('day', DATE '2026-06-30', tz(time, 'America/New_York')) = 0", 4)]
    [TestCase($"date_diff('day', time::timestamptz, {Local} + INTERVAL '3 hours') = 0", 4)]
    [TestCase($"to_local_time({Local}) AT TIME ZONE 'Europe/Berlin' = time", 4)]
    [TestCase("time BETWEEN '0001-01-01T00:00:00Z' AND '9999-12-31T23:59:59.9999999Z'", 4)]
    [TestCase($"{Local} > '1600-01-01' AND '9999-12-31' > time::date AND time != '0001-01-01' AND '3000-01-01' > now()", 4)]
    [TestCase("time <= '0001-01-01' OR time >= '9999-12-31' OR time = '9999-12-31' OR time IN ('0001-01-01', '2026-06-30T22:00:00Z')", 1)]
    [TestCase("nullif(time, time) < '9999-12-31'", 0)]
    public void Condition_OnTimesInSeveralZones_ComparesInstants(string condition, int count) =>
        AssertInEachMode($"SELECT count(*) FROM spot WHERE {condition}", $"{count}i");

    [TestCase("JOIN spot s ON s.time = h.hour")]
    [TestCase("JOIN spot s ON s.time IS NOT DISTINCT FROM h.hour")]
    [TestCase("FULL JOIN (SELECT time AS hour, cents FROM spot) s USING (hour)")]
    [TestCase("JOIN spot s ON h.hour >= s.time AND h.hour < s.time + INTERVAL '1 hour'")]
    [TestCase("JOIN spot s ON h.hour - s.time BETWEEN INTERVAL '0 minutes' AND INTERVAL '5 minutes'")]
    [TestCase("ASOF JOIN spot s ON h.hour >= s.time")]
    [TestCase("ASOF JOIN spot s ON h.hour >= s.time AND h.hour - s.time <= INTERVAL '5 minutes'")]
    public void Join_OfLocalHoursWithStoredTimes_FindsTheSameHour(string join) =>
        AssertInEachMode($"SELECT string_agg(extract(hour FROM hour)::text || ':' || cents::text, ' ' ORDER BY cents) FROM {Hours} {join}", "0:0 1:1 2:2 3:3");

    [TestCase($"SELECT count(*) FROM (SELECT time FROM spot UNION SELECT {Local} FROM spot)", "4i")]
    [TestCase($"SELECT sum(cents) FROM (SELECT {Local} AS t, cents FROM spot UNION ALL SELECT time, cents FROM spot) WHERE t >= '2026-07-01T01:00:00Z'", "6i")]
    [TestCase($"SELECT (lag({Local}, 1, time) OVER (ORDER BY time))::text FROM spot ORDER BY 1 LIMIT 1", "2026-07-01T00:00:00+02:00")]
    [TestCase("SELECT min(t)::text FROM (VALUES (tz('2026-07-01T01:00:00Z', '+02:00')), (TIMESTAMP '2026-07-01')) v(t)", "2026-07-01T02:00:00+02:00")]
    public void Column_OfTimesInSeveralZones_KeepsEachInstant(string query, string expected) => AssertInEachMode(query, expected);

    private void AssertInEachMode(string query, string expected) =>
        Assert.That(TestDatabase.Modes.Select(mode => _test.Query(query, mode).ToString()), Is.All.EqualTo(expected));
}
