using System.Diagnostics;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Types, and tag against field, follow the policy and the range of a statement.</summary>
public sealed class FieldTypeTests
{
    private const string Changing = """
        m v="unknown" 1
        m v=true 10000
        m v=1i 20000
        m v=9007199254740993i 20001
        m v=false 30000
        m v=1 40000
        """;

    [TestCase("v", "time < 2s", "1 unknown", null)]
    [TestCase("v", "time = 10000s", "10000 true", null)]
    [TestCase("*", "time > 10000s AND time < 30000s", "20000 1i, 20001 9007199254740993i", null)]
    [TestCase("last(v)", "time > 25000s AND time < 40000s", "30000 false", null)]
    [TestCase("v", "time > 30000s", "40000 1", null)]
    [TestCase("v::boolean", "time > 0", "10000 true, 30000 false", null)]
    [TestCase("v", "time < 20000s", "1 unknown", "boolean values are left out")]
    [TestCase("v", "time > 25000s", "30000 0, 40000 1", "boolean values are read as 0 and 1")]
    [TestCase("*", "v = 'unknown'", "1 unknown", "float values are left out")]
    [TestCase("count(v)", "time > 0", "0 5i", "string values are left out")]
    public async Task Select_FieldThatChangedItsType_ReadsWhatTheRangeHolds(string column, string condition, string rows, string? warning)
    {
        var disk = new InMemoryFileSystem();
        await (await TestDatabase.OpenAsync(Changing, options => options with { FileSystem = disk })).DisposeAsync();
        await using TestDatabase test = await TestDatabase.OpenAsync(configure: options => options with { FileSystem = disk });
        await test.Database.CompactAsync(); // so that one chunk spans all periods

        foreach (string source in (string[])["m", .. column == "v" ? ["(SELECT v FROM m)"] : (string[])[]])
        {
            string query = $"SELECT {column} FROM {source} WHERE {condition}";
            Assert.That(await test.RunAsync(query), Is.EqualTo($"m: {rows}"));
            Assert.That(await test.WarningsAsync(query), warning is null ? Is.Empty : Has.One.Contains(warning));
        }
    }

    [TestCase("'a' 1, 0 2, 'b' 3", "3 b")]
    [TestCase("'a' 1, 'b' 2, 9007199254740993i 3", "2 b")]
    [TestCase("'a' 1, 0 2, 1 3, 'b' 4", "4 b")]
    [TestCase("true 1, 'a' 2, false 3", "3 false")]
    [TestCase("'a' 1, 5 2", "2 5")]
    [TestCase("'a' 1, 5 2, 6 3, 7 4, 'a' 5", "4 7")]
    [TestCase("'a' -900000, 'b' -800000, 5 1", "1 5")]
    [TestCase("5 1, 'a' 2, 'a' 3", "1 5")]
    public async Task Select_StraysOfAnotherType_DoNotHideTheField(string points, string last)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(string.Concat(points.Replace('\'', '"').Split(", ").Select(point => $"m v={point}\n")));

        Assert.That(await test.RunAsync("SELECT last(v) FROM m; SELECT * FROM m ORDER BY time DESC LIMIT 1"), Is.EqualTo($"m: {last}; m: {last}"));
        Assert.That(await test.WarningsAsync("SELECT v FROM m"), Has.One.Contains("left out"));
    }

    [Test]
    public async Task Select_TypesMixedInOneHour_KeepsWideIntegersAndWarnsOfBooleans()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=5i 1\nm v=true 2\nm v=1.5 3\nm v=9007199254740993i 4");

        Assert.That(await test.RunAsync("SELECT v FROM m"), Does.EndWith("3 1.5, 4 9007199254740993i"));
        Assert.That(test.Export(), Does.Contain("v=9007199254740993i"));
        Assert.That(await test.WarningsAsync("SELECT v::boolean FROM m"), Has.One.Contains("read as false and true"));
    }

    [Test]
    public async Task Export_FieldThatChangedItsType_KeepsEachValuesType()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Changing);

        Assert.That(test.Export().Split('\n').Where(line => line.StartsWith('m')), Is.EquivalentTo(Changing.Split('\n').Select(line => $"{line}000000000")));
    }

    [Test]
    public async Task Select_AfterCopiesIntoAnotherPolicy_IsUnchanged()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,host=a open=true 1\nm,host=b open=false 2");
        const string Queries = "SELECT * FROM m WHERE host = 'a' AND open = true; SELECT host, open FROM m; SHOW FIELD KEYS";
        string before = await test.RunAsync(Queries);

        await test.RunAsync("CREATE RETENTION POLICY p ON d DURATION INF REPLICATION 1; SELECT * INTO p.m FROM m; SELECT count(open) AS open INTO p.m FROM m");

        Assert.That(await test.RunAsync(Queries), Is.EqualTo(before).And.StartWith("m: 1 a true;"));
    }

    [Test]
    public async Task Select_FieldThatBecameATag_MeansWhatTheRangeHolds()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m host=\"a\",v=1 1\nm,host=a v=2 2");

        Assert.That(await test.RunAsync("SELECT * FROM m WHERE host = 'a' AND time > 1s"), Is.EqualTo("m: 2 a 2"));
        Assert.That(await test.WarningsAsync("SELECT v FROM m WHERE host = 'a'"), Has.One.Contains("both a field and a tag"));
        Assert.That(await test.RunAsync("DELETE FROM m WHERE host = 'a' AND time > 1s; SELECT v FROM m"), Is.EqualTo("; m: 1 1"));
    }

    [Test]
    public async Task Select_EarlierNumbersOfAFieldOfStrings_AreFound()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        test.WriteUnrecorded("m v=1,w=2 1");
        await test.WriteAsync("m v=\"unknown\" 2");

        Assert.That(await test.RunAsync("SELECT v FROM m"), Is.EqualTo("m: 1 1"));
        Assert.That(await test.WarningsAsync("SELECT * FROM m"), Has.One.Contains("m_w"));
    }

    [TestCase("1i")]
    [TestCase("\"text\"")]
    public async Task Statements_OnThousandsOfFields_Work(string value)
    {
        foreach (int count in TestSize.IsLong ? [2000, 2000, 20_000] : (int[])[2000])
        {
            await using TestDatabase test = await TestDatabase.OpenAsync(
                string.Concat(Enumerable.Range(0, count).Select(i => $"prometheus,host=a service_{i}_request_duration_seconds_total={value} 1\n")));
            (string Statement, int Items)[] statements =
            [
                ("SHOW MEASUREMENTS", 1), ("SHOW SERIES", 1), ("SHOW TAG VALUES WITH KEY = host", 2), ("SHOW FIELD KEYS", 2 * count),
                ("SELECT * FROM /./", count + 2), ("SELECT count(*) FROM (SELECT * FROM prometheus)", count + 1),
                ("SELECT last(*) INTO copy FROM prometheus GROUP BY *", 2), ("DELETE FROM copy WHERE host = 'a'", 0), ("DROP MEASUREMENT prometheus", 0),
                ("SHOW SERIES", 0),
            ];
            var clock = Stopwatch.StartNew();
            Assert.That(test.Export().Count('='), Is.GreaterThan(count));
            TestContext.Out.WriteLine($"{count} fields, export: {clock.ElapsedMilliseconds} ms");
            foreach ((string statement, int items) in statements)
            {
                clock.Restart();
                Assert.That((await test.RunAsync(statement)).Count(' '), Is.EqualTo(items), statement);
                TestContext.Out.WriteLine($"{count} fields, {statement}: {clock.ElapsedMilliseconds} ms");
            }
        }
    }
}
