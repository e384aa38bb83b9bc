using Tsdb.Embedded;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Testing.Files;

namespace Tsdb.Sql.Tests;

/// <summary>A table keeps its columns, and every stored value can be read, or the result says what it leaves out.</summary>
public sealed class StoredValueTests
{
    private const string Valves = """
        valve,id=a state="open" 1
        valve,id=a state="closed" 2
        valve,id=a state="1" 3
        valve,id=b state=1 4
        door open="yes" 1
        door open=true 2
        """;

    [TestCase("SELECT time FROM valve WHERE state = 'open'", "1")]
    [TestCase("SELECT time FROM valve WHERE 'open' != state ORDER BY 1", "2, 3, 4")]
    [TestCase("SELECT time FROM valve v WHERE v.state IN ('open', 'closed') ORDER BY 1", "1, 2")]
    [TestCase("SELECT time FROM valve WHERE state LIKE 'c%'", "2")]
    [TestCase("SELECT time FROM valve WHERE state = '1' ORDER BY 1", "3, 4")]
    [TestCase("SELECT CASE state WHEN 'open' THEN 1 ELSE 0 END FROM valve ORDER BY time LIMIT 2", "1i, 0i")]
    [TestCase("SELECT state::text, count(*) FROM valve WHERE id = 'a' GROUP BY 1 ORDER BY 1", "1 1i, closed 1i, open 1i")]
    [TestCase("SELECT count(state::text), sum(state::double) FROM valve", "4i 1")]
    [TestCase("SELECT time FROM door WHERE open::boolean ORDER BY 1 DESC LIMIT 1", "2")]
    [TestCase("SELECT count(open::text) FROM door", "2i")]
    public async Task MixedField_ComparedOrCast_IsReadInThatTypeWithoutAWarning(string query, string rows)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Valves);

        Assert.That(TestDatabase.Modes.Select(mode => test.Query(query, mode).ToString()), Is.All.EqualTo(rows));
        Assert.That(test.Query(query).Warnings, Is.Empty);
    }

    [Test]
    public async Task MixedField_WithANumberAndAStringInOneRow_ReadsTheStringWhereOneIsAskedFor()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m s=1 1\nm s=\"b\" 1");

        Assert.That(test.Query("SELECT s::text, s::double, s = 'b', s LIKE 'b%', s = '1' FROM m").ToString(), Is.EqualTo("b 1 True True False"));
    }

    [TestCase("v > '100'")]
    [TestCase("v BETWEEN '10' AND '99'")]
    public async Task MixedField_OrderedAgainstAQuotedNumber_ComparesItsNumbers(string condition)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=9 1\nm v=\"50\" 2\nm v=\"err\" 3");

        Answer answer = test.Query($"SELECT time FROM m WHERE {condition}");

        Assert.That((answer.Rows.Count, answer.Warnings.Count), Is.EqualTo((0, 0)));
    }

    [TestCase("SELECT v::bigint FROM m WHERE time < '1970-01-01T00:00:00.000000004Z' ORDER BY time", "9007199254740993i, 2i, 9223372036854775807i")]
    [TestCase("SELECT v::text FROM m ORDER BY time", "9007199254740993, 2.5, 9223372036854775807, 18446744073709551615")]
    [TestCase("SELECT count(*) FROM m WHERE v::double > 2", "4i")]
    [TestCase("SELECT count(*) FROM m WHERE v::text = '9007199254740993'", "1i")]
    [TestCase("SELECT count(*) FROM m", "4i")]
    public async Task FloatField_CastToAnIntegerOrText_HasItsWideIntegersExactly(string query, string rows)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            "m v=9007199254740993i 1\nm v=2.5 2\nm v=9223372036854775807i 3\nm v=18446744073709551615u 4");

        // A plan that is not optimized reads all columns, also the one that refuses to round.
        Assert.That(TestDatabase.Modes.Where(mode => mode.PushesDown).Select(mode => test.Query(query, mode).ToString()), Is.All.EqualTo(rows));
    }

    [Test]
    public async Task MixedField_WithBooleansAmongItsNumbers_SaysThatTheyAreOneAndZero()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=true 1\nm v=2.5 2\nm v=\"a\" 3");

        Assert.That(test.Query("SELECT v::text FROM m").Hints, Has.Count.EqualTo(1).And.One.Contain("1 and 0"));
    }

    [Test]
    public async Task FieldOrTagNamedTime_IsTheColumnExportedTime()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("probe time=417,code=200i 1\nload,time=1m v=1 1\nload,time=5m v=2 1");

        Assert.That(test.Query("SELECT * FROM probe").ToString(), Is.EqualTo("200i 417 1"));
        Assert.That(test.Query("SELECT max(exported_time) FROM probe").ToString(), Is.EqualTo("417"));
        Assert.That(test.Query("SELECT exported_time, sum(v) FROM load WHERE exported_time = '5m' GROUP BY 1").ToString(), Is.EqualTo("5m 2"));
    }

    [Test]
    public async Task Policy_IsNamedInTheTableOrInTheDatabase()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("power,meter=a watts=1 1");
        await test.RunInfluxQLAsync("CREATE RETENTION POLICY years ON d DURATION INF REPLICATION 1");
        await test.WriteAsync("power,site=x mean=2 1\nhourly v=3 1", policy: "years");

        Assert.That(test.Query("SELECT watts, mean FROM power JOIN years.power y USING (time)").ToString(), Is.EqualTo("1 2"));
        Assert.That(test.Query("SELECT * FROM d.years.power").ToString(), Is.EqualTo("2 x 1"));
        Assert.That(test.Query("SELECT v FROM hourly", TestDatabase.Request with { Database = "d/years" }).ToString(), Is.EqualTo("3"));
        Assert.That(test.Query("SHOW COLUMNS FROM years.power").Rows, Has.Count.EqualTo(3));
        Assert.That(test.Query("SELECT count(*) FROM hourly").Hints, Has.One.EndWith("read FROM \"years\".\"hourly\""));
        Assert.That(test.Query("SELECT mean FROM power").Hints, Has.One.Contain("no values in this retention policy"));
        Assert.That(() => test.Query("SELECT 1 FROM weeks.power"), Throws.Exception.With.Message.Contain("(autogen, years)"));
    }

    [Test]
    public async Task Tag_WithoutRows_StaysAColumnUntilItsTableIsDropped()
    {
        var disk = new InMemoryFileSystem();
        await using (TestDatabase first = await TestDatabase.OpenAsync("alarms,machine=a,db=x code=7i 1", options => options with { FileSystem = disk }))
        {
            await first.RunInfluxQLAsync("DELETE FROM alarms");
            Assert.That(first.Query("SHOW COLUMNS FROM alarms").Rows, Has.Count.EqualTo(4));
        }

        await using TestDatabase test = await TestDatabase.OpenAsync("alarms code=8i 2", options => options with { FileSystem = disk });
        Assert.That(test.Query("SELECT machine, db, count(*) FROM alarms GROUP BY 1, 2").ToString(), Is.EqualTo("null null 1i"));

        await test.RunInfluxQLAsync("DROP MEASUREMENT alarms");
        await test.WriteAsync("alarms code=9i 3");
        Assert.That(test.Query("SELECT * FROM alarms").ToString(), Is.EqualTo("9i 3"));
    }

    [Test]
    public async Task Tag_ThatWasAMistake_YieldsToAFieldOfItsName()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,x=1 v=1 1");
        await test.RunInfluxQLAsync("DELETE FROM m");
        await test.WriteAsync("m v=1,x=2 1");

        Answer answer = test.Query("SELECT x FROM m");

        Assert.That((answer.ToString(), answer.Warnings.Count), Is.EqualTo(("2", 0)));
    }

    [Test]
    public async Task Tag_OfAnEarlierRelease_IsLearnedBeforeItsRowsAreDeleted([Values] bool isInfluxQL)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("alarms,machine=a code=7i 1");
        ISchemaCatalog catalog = new TableStore(test.Database.Open).Schema;
        await catalog.ChangeAsync([.. catalog.Read("d").Entries.OfType<TagEntry>().Select(tag => new SchemaChange("d", tag, IsRemoval: true))], default);

        await (isInfluxQL ? test.RunInfluxQLAsync("DELETE FROM alarms") : test.Database.DeleteAsync("alarms_code"));

        Assert.That(test.Query("SELECT machine FROM alarms").Rows, Is.Empty);
        Assert.That(catalog.DatabasesLackingTags, Is.Empty);
    }

    [TestCase("SELECT count(*) FROM rpc", "the NaN samples of rpc")]
    [TestCase("SELECT value FROM rpc ORDER BY time DESC LIMIT 1", "the NaN samples of rpc")]
    [TestCase("SELECT sum(value) FROM calls", "the series of calls that have a label db, such as orders")]
    [TestCase("SELECT count(*) FROM latency", "the native histograms of latency")]
    [TestCase("SELECT value FROM latency ORDER BY time DESC LIMIT 1", "the native histograms of latency")]
    [TestCase("SELECT sum(value) FROM up", null)]
    public async Task Metric_WithSamplesThatNoRowShows_SaysSo(string query, string? omitted)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        TimeSeriesDatabase database = test.Database;
        DateTimeOffset time = DateTimeOffset.UnixEpoch;
        database.Write("rpc", time, 0.3);
        database.Write("rpc", time.AddSeconds(1), double.NaN);
        database.Write("latency", time, 1);
        database.Write(LabelSet.OfMetric("latency"), time.AddSeconds(1), new IntegerHistogram { Schema = 0, Count = 1, ZeroCount = 1 });
        database.Write("calls", time, 1);
        database.Write("calls", time, 2, ("db", "orders"));
        database.Write("up", time, 1);
        database.Write("up", time, 1, ("db", "d"));
        database.Write("up", time.AddSeconds(1), BitConverter.UInt64BitsToDouble(Model.Samples.StalenessMarker.Bits));

        Answer answer = test.Query(query, TestDatabase.Request with { Database = "tsdb" });

        Assert.That(answer.Hints, omitted is null ? Is.Empty : Has.One.StartWith($"hint: left out: {omitted}"));
        Assert.That(answer.Warnings, Is.Empty);
    }
}
