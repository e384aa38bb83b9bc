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
        door open=true 1
        door open=false 2
        door open=1i 3
        door open="unavailable" 4
        fan on=true 1
        fan on="unavailable" 2
        fan on=false 3
        pump,id=a v=1,w=9 1
        pump,id=b v=2,w=9 1
        pump,id=a v="off",w="off" 2
        pump,id=b v="off" 2
        belt line=1i,v=20 1
        belt,line=1 v=22 2
        belt,line=10 v=30 3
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

    [TestCase("SELECT value FROM home WHERE entity = 'power' ORDER BY time", "840.0, unavailable, 7.0")]
    [TestCase("WITH t AS (SELECT 1) SELECT * FROM home WHERE entity = 'power' AND time > to_timestamp(1)", "power 2 unavailable, power 3 7.0")]
    [TestCase("SELECT count(value), count(DISTINCT value), count(*) FROM home WHERE entity = 'power'", "3i 3i 3i")]
    [TestCase("SELECT count(*) FROM home WHERE value IS NULL", "0i")]
    [TestCase("SELECT count(*) FROM home WHERE value IS NOT NULL", "5i")]
    [TestCase("SELECT avg(value), max(value), sum(-value * 2), min(round(value)) FROM home", "423.5 840 -1694 7")]
    [TestCase("SELECT time FROM home WHERE value > 100 OR value IN (7, 8) ORDER BY 1", "1, 3")]
    [TestCase("SELECT sum(value) OVER (ORDER BY time) FROM home WHERE entity = 'power' ORDER BY time", "840, 840, 847")]
    [TestCase("SELECT value || '!' FROM home WHERE entity = 'power' ORDER BY time", "840.0!, unavailable!, 7.0!")]
    [TestCase("SELECT avg(value) FROM home WHERE time = to_timestamp(2)", "null")]
    [TestCase("SELECT lit FROM lamp ORDER BY time", "unavailable, true, false")]
    [TestCase("SELECT value, count(*) FROM home GROUP BY value ORDER BY 1", "7.0 1i, 12 1i, 840.0 1i, defrost 1i, unavailable 1i")]
    [TestCase("SELECT DISTINCT value FROM home WHERE entity = 'power' ORDER BY value DESC", "840.0, 7.0, unavailable")]
    [TestCase("SELECT coalesce(value, 0), coalesce(value, '-') FROM home WHERE entity = 'power' ORDER BY time", "840 840.0, 0 unavailable, 7 7.0")]
    [TestCase("SELECT time FROM home ORDER BY value DESC LIMIT 1", "1")]
    [TestCase("SELECT max_by(time, value), min_by(time, value) FROM home", "1 3")]
    [TestCase("SELECT selector_last(value, time)['value'] FROM home WHERE time < to_timestamp(3)", "unavailable")]
    [TestCase("SELECT last(value, time) > 90, last(value, time) = 'unavailable' FROM home WHERE time < to_timestamp(3)", "True True")]
    [TestCase("SELECT lag(value) OVER w, value - lag(value, 2) OVER w FROM home WHERE entity = 'power' WINDOW w AS (ORDER BY time) ORDER BY time",
        "null null, 840.0 null, unavailable -833")]
    [TestCase("SELECT count(v), max(v), count(*) FILTER (WHERE v = 'defrost') FROM (SELECT value AS v FROM home)", "5i 840 1i")]
    [TestCase("SELECT count(v), sum(v) FROM (SELECT value AS v FROM home UNION ALL SELECT 1)", "6i 848")]
    [TestCase("SELECT count(*) FROM (SELECT value FROM home UNION SELECT value FROM home)", "5i")]
    [TestCase("SELECT count(*) FROM home a JOIN home b USING (value)", "5i")]
    [TestCase("SELECT count(*) FROM home WHERE value IN (SELECT value FROM home WHERE entity = 'power')", "3i")]
    [TestCase("SELECT (SELECT last(value, time) FROM home WHERE entity = 'power') + 1", "8")]
    [TestCase("SELECT CASE WHEN entity = 'power' THEN value END FROM home WHERE time < to_timestamp(3) ORDER BY time, entity", "null, 840.0, unavailable")]
    [TestCase("SELECT count(*) FROM lamp WHERE lit OR NOT lit", "2i")]
    [TestCase("SELECT bool_or(lit), count_if(lit) FROM (SELECT * FROM lamp)", "True 1i")]
    [TestCase("SELECT count(*) FROM relay WHERE closed", "2i")]
    [TestCase("SELECT v, count(*) FROM (SELECT last(v, time) AS v FROM pump GROUP BY id) GROUP BY v", "off 2i")]
    [TestCase("SELECT w, count(*) FROM (SELECT max(w) AS w FROM pump GROUP BY id) GROUP BY w", "9 2i")]
    [TestCase("SELECT DISTINCT last(v, time), max(w) FROM pump GROUP BY id ORDER BY 1, 2", "off 9")]
    [TestCase("SELECT last(v, time) FROM pump WHERE id = 'a' UNION SELECT last(v, time) FROM pump WHERE id = 'b'", "off")]
    [TestCase("SELECT max(v), min(v), count(v) FROM (SELECT nullif(value, 'unavailable') AS v FROM home)", "840 7 4i")]
    [TestCase("SELECT min(coalesce(value, 'none')), count(nullif(value, 7)), count(nullif(value, '7')) FROM home", "7 4i 4i")]
    [TestCase("SELECT avg(nullif(value, 'unavailable')) FROM home WHERE entity = 'power' AND time = to_timestamp(3)", "7")]
    [TestCase("SELECT time FROM home WHERE value IN (SELECT max(value) FROM home GROUP BY entity)", "1")]
    [TestCase("SELECT coalesce(max(value), 'none') FROM home", "840.0")]
    [TestCase("SELECT * FROM (SELECT max(value) AS v FROM home UNION ALL SELECT last(value, time) FROM home WHERE time <= to_timestamp(2)) ORDER BY v",
        "840.0, unavailable")]
    [TestCase("SELECT line, avg(v) FROM belt GROUP BY line ORDER BY line", "1 21, 10 30")]
    [TestCase("SELECT max(line), sum(line::int), count(*) FILTER (WHERE line = 1) FROM belt", "10i 12i 2i")]
    [TestCase("SELECT sum(\"on\"::int), max(\"on\"), last(\"on\", time)::double, count(*) FILTER (WHERE \"on\" = 'unavailable') FROM fan", "1i True 0 1i")]
    [TestCase("SELECT sum(lit::int) FROM lamp", "1i")]
    [TestCase("SELECT count(*) FILTER (WHERE open = 'true'), count(*) FILTER (WHERE open <> 'true') FROM door", "2i 2i")]
    [TestCase("SELECT concat(value, '!'), length(value), starts_with(value, 'un'), regexp_like(value, '^u'), left(value, 2) FROM home "
        + "WHERE entity = 'power' AND time < to_timestamp(3) ORDER BY time", "840.0! 5i False False 84, unavailable! 11i True True un")]
    [TestCase("SELECT max(value), max(value) = 'unavailable', max(value)::text FROM home", "840 True 840.0")]
    [TestCase("SELECT upper(value), to_unixtime(to_timestamp(value)) FROM home WHERE entity = 'power' ORDER BY time", "840.0 840i, UNAVAILABLE null, 7.0 7i")]
    public async Task MixedField_WithSeveralTypesInTheSelectedRows_HasTheValuesThatItsUseMeans(string query, string rows)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);

        Answer answer = test.Query(query);

        Assert.That(answer.ToString(), Is.EqualTo(rows));
        Assert.That(answer.Warnings, Is.Empty);
        Assert.That(TestDatabase.Modes.Select(mode => test.Query(query, mode).ToString()), Is.All.EqualTo(rows));
    }
}
