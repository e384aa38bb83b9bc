namespace Tsdb.Sql.Tests;

/// <summary>A field with several types has that of the rows which a query selects by tags and time.</summary>
public sealed class SelectedTypeTests
{
    private const string Lines = """
        home,entity=power value=840 1
        home,entity=power value="unavailable" 2
        home,entity=power value=7 3
        home,entity=mode value="defrost" 1
        home,entity=mode value="12" 3
        rooms,entity=mode room="cellar" 1
        lamp,id=b lit="unavailable" 1
        lamp,id=a lit=true 2
        lamp,id=a lit=false 3
        relay closed=0.5 1
        relay closed=true 7200000000000
        meter,id=a n=3i 1
        meter,id=b n=0.5 7200000000000
        meter,id=c n="off" 1
        """;

    [TestCase("SELECT value FROM home WHERE entity = 'mode' ORDER BY time", "defrost, 12")]
    [TestCase("SELECT * FROM home h WHERE h.entity IN ('mode', 'other') AND time < to_timestamp(2)", "mode 1 defrost")]
    [TestCase("SELECT upper(value) FROM home WHERE entity LIKE 'm%' AND length(value) > 2", "DEFROST")]
    [TestCase("SELECT value FROM home WHERE time = to_timestamp(2)", "unavailable")]
    [TestCase("SELECT selector_last(value, time)['value'], count(value), count(*) FROM home WHERE entity = 'mode'", "12 2i 2i")]
    [TestCase("SELECT value, count(*) FROM home WHERE entity = 'mode' GROUP BY 1 ORDER BY 1", "12 1i, defrost 1i")]
    [TestCase("SELECT sum(value) FROM home WHERE entity = 'power' AND time > to_timestamp(2)", "7")]
    [TestCase("SELECT v FROM (SELECT entity AS e, value AS v, time FROM home) WHERE e = 'mode' ORDER BY time", "defrost, 12")]
    [TestCase("WITH t AS (SELECT * FROM home) SELECT value FROM t WHERE entity = 'mode' ORDER BY time", "defrost, 12")]
    [TestCase("SELECT room, value FROM home JOIN rooms USING (entity, time) WHERE rooms.entity = 'mode'", "cellar defrost")]
    [TestCase("SELECT a.value, b.value FROM home a, home b WHERE a.entity = 'mode' AND a.time = to_timestamp(1) AND b.entity = 'power' "
        + "AND b.time = to_timestamp(1)", "defrost 840")]
    [TestCase("SELECT count(lit), bool_or(lit) FROM lamp WHERE id = 'a'", "2i True")]
    [TestCase("SELECT time FROM lamp WHERE time > to_timestamp(1) AND lit", "2")]
    [TestCase("SELECT closed FROM relay WHERE time >= '1970-01-01T02:00:00Z'", "True")]
    [TestCase("SELECT n / 2 FROM meter WHERE id = 'a' AND time = to_timestamp(1)", "1.5")]
    [TestCase("SELECT count(value::double), count(value::bigint), count(value::text) FROM home WHERE entity = 'mode'", "0i 0i 2i")]
    [TestCase("SELECT count(*) FROM home WHERE entity = 'mode' AND value > '100'", "0i")]
    public async Task MixedField_WithOneTypeInTheSelectedRows_HasThatTypeWithoutAWarning(string query, string rows)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);

        Assert.That(TestDatabase.Modes.Select(mode => test.Query(query, mode).ToString()), Is.All.EqualTo(rows));
        Assert.That(test.Query(query).Warnings, Is.Empty);
        await test.Database.CompactAsync();
        Assert.That(test.Query(query).ToString(), Is.EqualTo(rows));
    }

    [TestCase("SELECT value FROM home WHERE entity = 'power' ORDER BY time", "840, null, 7")]
    [TestCase("SELECT avg(value) FROM home WHERE time = to_timestamp(2)", "null")]
    [TestCase("SELECT sum(v) FROM (SELECT value AS v FROM home WHERE entity = 'mode')", "null")]
    [TestCase("WITH t AS (SELECT * FROM home) SELECT (SELECT max(value) FROM t) FROM t WHERE entity = 'mode'", "840, 840")]
    public async Task MixedField_WhoseNumbersAreSelectedOrNeeded_IsANumberWithAWarning(string query, string rows)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);

        Answer answer = test.Query(query);

        Assert.That(answer.ToString(), Is.EqualTo(rows));
        Assert.That(answer.Warnings, Has.One.Contain("its string values are NULL"));
    }
}
