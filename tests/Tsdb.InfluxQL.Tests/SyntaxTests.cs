using Tsdb.InfluxQL.Syntax;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Tables.Values;
using Tsdb.Testing.Samples;

namespace Tsdb.InfluxQL.Tests;

public sealed class SyntaxTests
{
    private const string Lines = """
        m,h=a f=1.5,i=9007199254740993i,u=3u,s="x",b=true 10
        m,h=b f=-2,i=-9223372036854775808i,s="y" 10
        m,h=b f=0,u=18446744073709551615u,b=false 70
        """;

    private static readonly string[] Valid =
    [
        "SELECT *, f * 2 + i % -1 AS x, pow(u, 2), b & b FROM m WHERE h =~ /a|b/ AND (f > 1 OR s = 'y') GROUP BY h ORDER BY x DESC LIMIT 2 OFFSET 1 SLIMIT 3",
        "SELECT mean(f), count(distinct s), percentile(i, 50) FROM d.autogen.m WHERE time > 0 AND time < 2m GROUP BY time(30s, 5s), * fill(linear)",
        "SELECT derivative(sum(u), 1s), moving_average(max(i), 2) FROM /m/ WHERE time > now() - 1d GROUP BY time(1h) fill(previous) tz('Europe/Berlin')",
        "SELECT top(x, h, 2), y FROM (SELECT last(f::integer) AS x, s AS y FROM m GROUP BY h), m WHERE time >= '1970-01-01 00:00:00.5' ORDER BY time DESC",
        "SELECT integral(f, 1m), mode(b), spread(u), stddev(i), median(f) INTO d..:MEASUREMENT FROM m WHERE time < 1w GROUP BY time(1mo) fill(0)",
        "SELECT elapsed(s), cumulative_sum(i), non_negative_difference(u) FROM m; SHOW TAG VALUES ON d FROM m WITH KEY IN (h) WHERE h != 'a' LIMIT 1",
        "CREATE RETENTION POLICY p ON d DURATION 2d REPLICATION 1 SHARD DURATION 1h; SHOW SERIES EXACT CARDINALITY; DELETE FROM x WHERE h = 'a' AND time < 1s",
        "CREATE CONTINUOUS QUERY c ON d RESAMPLE EVERY 1m FOR 2h BEGIN SELECT max(*) INTO p.x FROM m GROUP BY time(1h) END; DROP CONTINUOUS QUERY c ON d",
    ];

    private static readonly string[] Fragments =
    [
        "(", ")", "()", "*", "/", "'", "\"", "\\", ",", ".", "::", "::tag", "::string", "$", "-", " 0", " 0s", " 1ns", " 290y", " 9223372036854775807",
        " 15000w", " time ", " now() ", " distinct ", " abs(", " f ", " s ", " h ", " DESC ", " OR ", " = ", "/./", "--", "/*", "\0", "\ud800",
    ];

    [TestCase("SELECT f\nFROM", "2:5: parse error: found the end of the query, expected a name")]
    [TestCase("SELECT f FROM m WHERE h = 'a", "1:27: parse error: unterminated string")]
    [TestCase("SELECT f FROM m LIMIT 1 WHERE f > 0", "1:25: parse error: found WHERE, expected ; or the end of the query")]
    [TestCase("SELECT mean(f) FROM m GROUP BY time(1x)", "1:37: parse error: invalid number or duration 1x")]
    [TestCase("SELECT f FROM m WHERE $timeFilter", "1:23: parse error: missing parameter: timeFilter")]
    [TestCase("SELECT f FROM m tz('Mars/Olympus')", "1:17: parse error: unknown time zone Mars/Olympus")]
    [TestCase("SELECT name FROM m", "1:8: parse error: found name, expected a name, string, number or Boolean; a name that is a keyword needs double quotes")]
    [TestCase("DELETE FROM p.m", "1:8: parse error: a deletion applies to all retention policies")]
    [TestCase("DELETE ONLY FROM p.m", "1:13: parse error: DELETE ONLY applies to the request's database and retention policy")]
    [TestCase("DROP SERIES ONLY FROM m", "1:13: parse error: found ONLY, expected FROM or WHERE")]
    public void Parse_InvalidText_NamesThePosition(string query, string message) =>
        Assert.That(() => InfluxParser.Parse(query, null, SyntaxLimits.Default), Throws.TypeOf<QuerySyntaxException>().With.Message.StartsWith(message));

    [TestCase("(", 101, "MaxNesting")]
    [TestCase("f + ", 1001, "MaxOperators")]
    [TestCase(" ", 2 << 20, "MaxLength")]
    public void Parse_BeyondALimit_NamesTheSetting(string part, int times, string setting) => Assert.That(
        () => InfluxParser.Parse($"SELECT {part.Times(times)}f FROM m", null, SyntaxLimits.Default),
        Throws.TypeOf<QuerySyntaxException>().With.Message.Contains($"(setting {setting})"));

    [TestCase("CREATE DATABASE 2024-metrics.eu")]
    [TestCase("CREATE DATABASE default WITH DURATION 1d")]
    [TestCase("SHOW RETENTION POLICY ON größe")]
    [TestCase("SHOW TAG VALUES ON a-b FROM c-d WITH KEY = name")]
    [TestCase("SHOW TAG VALUES")]
    public void Parse_NamesThatInfluxDbWouldQuote_AreAccepted(string query) =>
        Assert.That(InfluxParser.Parse(query, null, SyntaxLimits.Default), Has.Count.EqualTo(1));

    [Test]
    public void Compile_VariableOfGrafana_IsASetOfValues() => Assert.That(UnanchoredRegex.Compile(@"^(a\.b|c)$").Values, Has.Count.EqualTo(2));

    [Test]
    public void Parse_CanceledMidway_Stops()
    {
        using var stop = new CancellationTokenSource();
        int calls = 0;

        Assert.That(() => InfluxParser.Parse("SELECT $a, $a FROM m", Cancel, SyntaxLimits.Default, stop.Token), Throws.TypeOf<OperationCanceledException>());
        Assert.That(calls, Is.EqualTo(1));

        BoundValue Cancel(string name)
        {
            calls++;
            stop.Cancel();
            return new BoundDuration("1s");
        }
    }

    [Test]
    public async Task Execute_RepeatedColumnNames_NumbersThemInLinearMemory()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m f=1,f_2=2 10");
        InfluxEngine engine = test.Database.Open.InfluxQL;
        InfluxScript script = engine.Parse($"SELECT f, f AS f_1, f_2, {"f, ".Times(2999)}f FROM m", values: null);

        long before = GC.GetAllocatedBytesForCurrentThread();
        using InfluxResult result = engine.Execute(script, new InfluxQueryParameters { Database = "d" }, CancellationToken.None);

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(40 << 20));
        Assert.That(result.Statements[0].Series[0].Columns, Is.EqualTo(["time", "f", .. Enumerable.Range(1, 3002).Select(suffix => $"f_{suffix}")]));
    }

    [Test]
    public async Task Execute_AtTheLimitsOfNesting_Succeeds()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,h=a f=1 10");

        Assert.That(await test.RunAsync($"SELECT f{" + f".Times(999)} FROM m"), Is.EqualTo("m: 10 1000"));
        Assert.That(await test.RunAsync($"SELECT f FROM m WHERE {"f = 2 OR ".Times(499)} h = 'a'"), Is.EqualTo("m: 10 1"));
        Assert.That(await test.RunAsync($"{"SELECT f FROM (".Times(100)}SELECT f FROM m{")".Times(100)}"), Is.EqualTo("m: 10 1"));
    }

    [Test]
    public async Task Execute_BoundParameter_IsAValueAndNeverText()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,h=a f=1 10\nm,h=a'\\ OR\\ ''\\=' f=2 20");
        var parameters = new InfluxQueryParameters { Database = "d", Values = new Dictionary<string, FieldValue> { ["h"] = FieldValue.From("a' OR ''='") } };

        Assert.That(await test.RunAsync("SELECT f FROM m WHERE h = $h", parameters), Is.EqualTo("m: 20 2"));
        Assert.That(() => test.RunAsync("SELECT f FROM $h", parameters), Throws.TypeOf<QuerySyntaxException>());
        Assert.That(
            () => test.RunAsync("CREATE CONTINUOUS QUERY c ON d BEGIN SELECT max(f) INTO x FROM m WHERE h = $h GROUP BY time(1m) END", parameters),
            Throws.TypeOf<QuerySyntaxException>());
    }

    [TestCase("SELECT holt_winters(mean(f), 1, 1) FROM m GROUP BY time(1m)", "holt_winters() is not supported: use predict_linear()")]
    [TestCase("SELECT relative_strength_index(f, 2) FROM m", "relative_strength_index() is not supported: use moving_average()")]
    [TestCase("SELECT sample(*, 2) FROM m", "sample() is not supported: use first()")]
    [TestCase("CREATE USER a WITH PASSWORD 'b'", "tsdb token")]
    [TestCase("SHOW SUBSCRIPTIONS", "remote write")]
    [TestCase("SHOW STATS", "/metrics")]
    [TestCase("EXPLAIN SELECT f FROM m", "EXPLAIN is not supported: /api/v1/explain")]
    public async Task Execute_UnsupportedStatement_NamesTheAlternativeAndStopsTheRest(string query, string message)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m f=1 10");

        Assert.That(await test.RunAsync($"SELECT f FROM m; {query}; DROP MEASUREMENT m"), Does.StartWith("m: 10 1; error: ").And.Contain(message));
        Assert.That(await test.RunAsync("SELECT f FROM m"), Is.EqualTo("m: 10 1"));
    }

    [Test]
    public async Task Execute_MutatedStatements_GiveAResultOrAnError()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines, options => options with { InfluxQL = new() { MaxBuckets = 200 } });
        foreach (string query in Valid)
        {
            Assert.That(await test.RunAsync(query), Does.Not.Contain("error"), query);
        }

        int executed = 0;
        foreach (string query in Mutations.Of(Valid, Fragments, seed: 1, TestSize.Of(quick: 5000, full: 500_000)))
        {
            try
            {
                using InfluxResult result = await test.ExecuteAsync(query);
                executed++;
            }
            catch (Exception error)
            {
                Assert.That(error, Is.TypeOf<QuerySyntaxException>(), () => $"{query}\n{error}");
            }
        }

        Assert.That(executed, Is.GreaterThan(300));
    }
}
