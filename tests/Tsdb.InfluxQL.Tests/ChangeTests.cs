using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Embedded;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Statements that change data, and the export.</summary>
public sealed class ChangeTests
{
    private const string Lines = """
        a,h=1,db=x b_c=1,c=9007199254740993i,s="one" 10
        a_b,h=1 c=2i,s="two" 10
        a_b_c,h=2 value=3 10
        """;

    [Test]
    public async Task Delete_WhileAShortenedPolicyHidesTheMeasurement_IsNotUndoneWithThePolicy()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            "a v=1 10\nb v=2 10", options => options with { Storage = options.Storage with { EnforceRetentionPolicies = true } });

        await test.RunAsync("ALTER RETENTION POLICY autogen ON d DURATION 1h; DELETE FROM /a/");
        await test.Database.CompactAsync();
        Assert.That(await test.RunAsync("SELECT v FROM a, b"), Is.Empty);

        await test.RunAsync("ALTER RETENTION POLICY autogen ON d DURATION INF");
        Assert.That(await test.RunAsync("SELECT v FROM a, b"), Is.EqualTo("b: 10 2"));
    }

    [TestCase("DROP MEASUREMENT a", "a_b: 10 2i 1 two null | a_b_c: 10 null 2 null 3")]
    [TestCase("DROP MEASUREMENT a_b", "a: 10 1 9007199254740993i x 1 one null | a_b_c: 10 null null null 2 null 3")]
    [TestCase("DROP MEASUREMENT a_b_c; DROP FIELD c FROM a; DROP FIELD s FROM a_b", "a: 10 1 null x 1 one | a_b: 10 null 2i null 1 null")]
    [TestCase("DROP SERIES WHERE _name != 'a_b'", "a_b: 10 2i 1 two")]
    [TestCase("DELETE FROM /a/ WHERE _name =~ /c/ OR db = 'x'", "a_b: 10 2i 1 two")]
    [TestCase("DELETE WHERE db = 'x' OR h = '2'", "a_b: 10 2i 1 two")]
    public async Task Delete_MeasurementsWhoseMetricNamesCollide_RemovesOnlyTheNamedSeries(string statements, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);

        Assert.That(await test.RunAsync(statements), Does.Not.Contain("error"));
        Assert.That(await test.RunAsync("SELECT * FROM /./"), Is.EqualTo(expected));
    }

    [Test]
    public async Task DropMeasurement_FieldNamedLikeTheEndOfAnother_LeavesOtherMeasurements()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m a_b=\"1\",b=\"2\",value=\"3\" 1\nm_a b=\"4\" 1\nm_b value=\"5\" 1");

        Assert.That(await test.RunAsync("DROP MEASUREMENT m; SELECT * FROM /./"), Is.EqualTo("; m_a: 1 4 null | m_b: 1 null 5"));
    }

    [TestCase("DELETE FROM m WHERE h = 'a'", "error", "m: 1 1 2")]
    [TestCase("DROP MEASUREMENT m", "error", "m: 1 1 2")]
    [TestCase("DROP SERIES WHERE _name != 'm'", "error", "m: 1 1 2")]
    [TestCase("DELETE FROM m, m_w", "^$", "")]
    [TestCase("DROP FIELD w FROM m; DROP MEASUREMENT m", "^; $", "")]
    public async Task Delete_MeasurementWithUnrecordedFields_IsCompleteOrRejected(string statement, string outcome, string remaining)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        test.WriteUnrecorded("m,h=a v=1,w=2 1");
        await test.WriteAsync("m,h=a v=1 1");

        Assert.That(await test.RunAsync(statement), Does.Match(outcome));
        Assert.That(await test.RunAsync("SELECT v, w FROM m"), Is.EqualTo(remaining));
    }

    [Test]
    public async Task Delete_BesideMetricsWithItsPrefix_LeavesThem(
        [Values(null, "", "tsdb")] string? label, [Values] bool isMetricOlder, [Values("job", "host")] string tag)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(configure: options => label is null ? TestDatabase.Shared(options) : options);
        await test.WriteAsync(isMetricOlder ? "" : "process v=1 1", database: label ?? "");
        test.Database.Write("process_open_fds", DateTimeOffset.UnixEpoch, 12, (tag, "shop"));
        await test.WriteAsync("process v=2 2", database: label ?? "");

        string result = await test.RunAsync("DELETE FROM process; SELECT * FROM /./; DROP MEASUREMENT process", new() { Database = "tsdb" });

        Assert.That(result, Is.EqualTo("; process_open_fds: 0 shop 12; "));
    }

    [Test]
    public async Task DropField_ThenAnotherType_ResetsTheType()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=1.5,w=1 10");

        await test.RunAsync("DROP FIELD v FROM m");
        await test.WriteAsync("m v=2i 20");

        Assert.That(await test.RunAsync("SELECT v, w FROM m"), Is.EqualTo("m: 10 null 1, 20 2i null"));
    }

    [TestCase("DELETE FROM a WHERE h = '1' OR time < 5s", "below OR")]
    [TestCase("DELETE FROM a WHERE s = 'one'", "s is a field")]
    [TestCase("DELETE WHERE h = \"1\"", "single quotes")]
    [TestCase("DROP DATABASE tsdb", "cannot be dropped")]
    public async Task Delete_AmbiguousStatement_IsRejected(string statement, string message)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);
        string before = await test.RunAsync("SELECT * FROM /./");

        Assert.That(await test.RunAsync(statement), Does.StartWith("error: ").And.Contain(message));
        Assert.That(await test.RunAsync("SELECT * FROM /./"), Is.EqualTo(before));
    }

    [TestCase("DROP DATABASE d")]
    [TestCase("DELETE WHERE time < 1d")]
    [TestCase("DROP RETENTION POLICY autogen ON d")]
    public async Task Delete_WhereDatabasesAreNotLabels_NeedsAMeasurement(string statement)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(configure: TestDatabase.Shared);
        test.Database.WriteLineProtocol("m,db=x v=1 0"u8);

        Assert.That(await test.RunAsync(statement), Does.Contain("all databases share their series"));
        Assert.That(await test.RunAsync("SELECT * FROM other..m"), Is.EqualTo("m: 0 x 1"));
    }

    [TestCase("", 150, 3, "x: 86400 1, 86460 2")]
    [TestCase("RESAMPLE EVERY 30s", 150, 3, "x: 86400 1, 86460 2, 86520 4")]
    [TestCase("RESAMPLE FOR 2m", 150, 3, "x: 86340 8, 86400 1, 86460 2")]
    [TestCase("RESAMPLE EVERY 2m", 119, 3, "")]
    [TestCase("RESAMPLE EVERY 2m", 239, 3, "x: 86400 1, 86460 2")]
    [TestCase("", 30_000, 1, "x: 86400 1, 86460 2, 86520 4, 110400 16")]
    public async Task ContinuousQuery_WhenTimePasses_WritesTheWindowsThatAreDue(string resample, int seconds, int runs, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=8 86350\nm v=1 86410\nm v=2 86470\nm v=4 86530\nm v=16 110400");
        string create = $"CREATE CONTINUOUS QUERY c ON d {resample} BEGIN SELECT sum(v) INTO x FROM m WHERE time > now() GROUP BY time(1m) END";
        Assert.That(await test.RunAsync($"{create}; {create}"), Is.EqualTo("; "));

        for (int run = 0; run < runs; run++)
        {
            test.Clock.Advance(TimeSpan.FromSeconds(seconds) / runs + TimeSpan.FromTicks(1));
            Assert.That(await test.Database.RunContinuousQueriesAsync(), Is.Empty);
        }

        Assert.That(await test.RunAsync("SELECT * FROM x"), Is.EqualTo(expected));
    }

    [Test]
    public async Task ContinuousQuery_AfterItsRun_DoesNotRepeatItAndCanBeDropped()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=1 86410");
        const string Create = "CREATE CONTINUOUS QUERY c ON d BEGIN SELECT sum(v) INTO x FROM m GROUP BY time(1m) END";
        await test.RunAsync(Create);
        test.Clock.Advance(TimeSpan.FromMinutes(1));
        await test.Database.RunContinuousQueriesAsync();

        await test.WriteAsync("m v=2 86420");
        await test.Database.RunContinuousQueriesAsync();

        Assert.That(await test.RunAsync("SELECT * FROM x; SHOW CONTINUOUS QUERIES"), Is.EqualTo($"x: 86400 1; d: c {Create} | tsdb: "));
        Assert.That(await test.RunAsync(Create.Replace("sum", "max", StringComparison.Ordinal)), Is.EqualTo("error: continuous query already exists: c"));
        Assert.That(await test.RunAsync("DROP CONTINUOUS QUERY c ON d; SHOW CONTINUOUS QUERIES"), Is.EqualTo("; d:  | tsdb: "));
    }

    [TestCase("BEGIN SELECT v INTO x FROM m END", "needs an aggregate and GROUP BY time")]
    [TestCase("BEGIN SELECT average(v) INTO x FROM m GROUP BY time(1m) END", "undefined function average()")]
    [TestCase("RESAMPLE FOR 30s BEGIN SELECT max(v) INTO x FROM m GROUP BY time(1m) END", "RESAMPLE FOR must be at least")]
    public async Task ContinuousQuery_ThatCannotRun_IsRejected(string definition, string message)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();

        Assert.That(await test.RunAsync($"CREATE CONTINUOUS QUERY c ON d {definition}"), Does.StartWith("error: ").And.Contain(message));
    }

    [Test]
    public async Task Export_LargerThanTheMemoryLimit_ReproducesEveryValue()
    {
        await using TestDatabase source = await TestDatabase.OpenAsync(
            $"{Lines}\nmixed v=\"text \\\"\\\\\nnext\",tiny=5e-324,u=7u,b=t -5\nmixed v=1.5 20\n"
            + string.Concat(Enumerable.Range(0, 30_000).Select(i => $"long,h=a\\ b f={i}i {9_000_000 + i}\n")) + "long f=0i 0",
            options => options with { Query = new() { MaxBytesPerQuery = 1 << 20 } });
        await source.RunAsync("CREATE RETENTION POLICY p ON d DURATION INF REPLICATION 1; ALTER RETENTION POLICY p ON d DEFAULT");
        await source.WriteAsync("mixed v=\"in p\" 1", policy: "p");
        await source.WriteAsync("other v=1 1", database: "");
        await using TestDatabase target = await TestDatabase.OpenAsync();

        byte[] dump = [.. source.Database.Open.InfluxQL.ExportLines(null, TimeRange.All, new(), (_, _) => [], default).SelectMany(lines => lines.ToArray())];
        WriteReport report = await target.Database.WriteLineProtocolAsync(
            PipeReader.Create(new ReadOnlySequence<byte>(dump)),
            new LineProtocolRequest { ReceivedNs = 0, TakesDatabasesFromComments = true, TakesPoliciesFromComments = true });

        const string Queries = "SELECT * FROM autogen./^[am]/; SELECT v::float FROM autogen.mixed; SELECT * FROM /./; SELECT * FROM tsdb.././; " +
            "SHOW RETENTION POLICIES; SELECT count(f), sum(f) FROM autogen.long GROUP BY *; SHOW FIELD KEYS; SHOW SERIES";
        Assert.That(report.Errors, Is.Empty);
        Assert.That(await target.RunAsync(Queries), Is.EqualTo(await source.RunAsync(Queries)).And.Contain("30000i").And.Contain("in p").And.Contain("other"));
    }
}
