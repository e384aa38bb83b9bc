using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.InfluxQL.Tests;

/// <summary>What would overwrite, hide or drop data is an error or a warning.</summary>
public sealed class SilentLossTests
{
    [TestCase("SELECT mean(v) AS v INTO yearly.m FROM m")]
    [TestCase("CREATE CONTINUOUS QUERY q ON d BEGIN SELECT mean(v) AS v INTO d.yearly.m FROM m GROUP BY time(1m) END")]
    public async Task Into_UnknownPolicy_Fails(string statement)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=1 0\nm v=3 10");

        Assert.That(await test.RunAsync(statement), Is.EqualTo("error: retention policy not found: yearly"));
        Assert.That(await test.RunAsync("SELECT v FROM m"), Is.EqualTo("m: 0 1, 10 3"));
    }

    [Test]
    public async Task Select_WideIntegerWithoutItsExactCopy_HasAHint([Values] bool hasCopy)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            "m v=9007199254740995i 1", options => options with { LineProtocol = options.LineProtocol with { StoreStrings = hasCopy } });

        Assert.That(await test.RunAsync("SELECT v FROM m"), Does.Contain(hasCopy ? "9007199254740995" : "9007199254740996"));
        Assert.That(await test.HintsAsync("SELECT v FROM m"), hasCopy ? Is.Empty : Has.One.Contains("in v may be rounded"));
    }

    [Test]
    public async Task Select_LargeFloatBesideAString_InAFieldWithIntegers_IsReadAndExported()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=1.5 1\nm v=3i 2\nm v=1e18 3\nm v=\"s\" 3");

        Assert.That(await test.RunAsync("SELECT count(v::float) FROM m"), Is.EqualTo("m: 0 3i"));
        Assert.That(test.Export(), Does.Contain("m v=1E+18 "));
    }

    [Test]
    public async Task Show_WithoutADatabase_CoversAllOfThem()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,h=a v=1 1");
        await test.WriteAsync("m,h=b v=1 1", database: "e");

        Assert.That(
            await test.RunAsync("SHOW TAG VALUES FROM m WITH KEY IN (h, db) WHERE up = true", new() { Database = "" }),
            Is.EqualTo("m: db d, db e, h a, h b"));
    }

    [Test]
    public async Task Select_RangeWithOnlyRollups_Warns()
    {
        RollupRule[] rules = [new([new(Model.Matching.MatchType.Equal, "db", "d")], TimeSpan.FromHours(1), TimeSpan.FromDays(100))];
        await using TestDatabase test = await TestDatabase.OpenAsync(
            "m v=1 100\nm v=2 200", options => options with { Storage = options.Storage with { Retention = TimeSpan.FromDays(3), RollupRules = rules } });
        for (int day = 0; day < 4; day++)
        {
            test.Clock.Advance(TimeSpan.FromDays(1));
            await test.WriteAsync($"other v=1 {test.Clock.GetUtcNow().ToUnixTimeSeconds()}"); // which completes the earlier days
            await test.Database.CompactAsync();
        }

        Assert.That(test.Database.Statistics.RollupBytes, Is.Positive);
        Assert.That(await test.RunAsync("SELECT sum(v) FROM m"), Is.Empty);
        Assert.That(await test.WarningsAsync("SELECT sum(v) FROM m"), Has.One.Contains("only their rollups remain"));
        Assert.That(await test.WarningsAsync("SELECT sum(v) FROM /m/"), Has.One.Contains("only their rollups remain"));
        Assert.That(await test.WarningsAsync("SELECT sum(v) FROM m WHERE time > 1d"), Is.Empty);
    }

    [Test]
    public async Task Write_OlderThanAnEnforcedPolicy_IsRejected()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            configure: options => options with { Storage = options.Storage with { EnforceRetentionPolicies = true } });
        await test.RunAsync("ALTER RETENTION POLICY autogen ON d DURATION 1h; CREATE RETENTION POLICY p ON d DURATION INF REPLICATION 1");
        await test.WriteAsync("m v=1 0", policy: "p");

        Assert.That(await test.RejectedAsync("m v=2 0\nm v=3 86000"), Has.One.Items.And.All.Contains("older than the retention"));
        Assert.That(await test.RunAsync("SELECT v FROM m; SELECT v FROM p.m"), Is.EqualTo("m: 86000 3; m: 0 1"));
    }

    [Test]
    public async Task Write_TagsDbAndExportedDb_StayApartOrAreRejected()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("a,exported_db=e x=1 0\na,db=e x=2 0\na,db=f,exported_db=g x=3 0\nb,db=e x=1 0");

        Assert.That(await test.RejectedAsync("b,exported_db=e x=2 0\nb,db=f,exported_db=g x=3 0"), Has.Length.EqualTo(2).And.All.Contains("exported_db"));
        Assert.That(
            await test.RunAsync("SELECT x FROM a, b GROUP BY *"),
            Is.EqualTo("a,db=,exported_db=e: 0 1 | a,db=e,exported_db=: 0 2 | a,db=f,exported_db=g: 0 3 | b,db=e,exported_db=: 0 1"));
    }

    [Test]
    public async Task CorruptCatalog_WarnsAfterARestart_KeepsPoliciesApart_AndExportsEveryValue()
    {
        var disk = new InMemoryFileSystem();
        await using (TestDatabase intact = await OpenAsync())
        {
            await intact.RunAsync("CREATE RETENTION POLICY y ON d DURATION INF REPLICATION 1");
            await intact.WriteAsync("r v=1,s=\"base\" 1");
            await intact.WriteAsync("r v=100,s=\"y\" 1", policy: "y");
        }

        byte[] bytes = disk.ReadAllBytes("/data/SCHEMA");
        bytes.AsSpan(30, bytes.Length - 60).Fill(0xFF);
        disk.WriteAllBytes("/data/SCHEMA", bytes);
        await (await OpenAsync()).DisposeAsync();
        await using TestDatabase test = await OpenAsync();

        Assert.That(await test.RunAsync("SELECT sum(v) FROM r"), Is.EqualTo("r: 0 1"));
        Assert.That(await test.WarningsAsync("SELECT s FROM r"), Has.One.Contains("schema catalog was corrupt"));
        Assert.That(test.Export(), Does.Match("(?s)POLICY:autogen\nr s=\"base\" .*r_v value=1 .*POLICY:y\nr s=\"y\" .*r_v value=100 "));

        Task<TestDatabase> OpenAsync() =>
            TestDatabase.OpenAsync(configure: options => options with { FileSystem = disk, Query = options.Query with { AllowPartialResults = true } });
    }

    [Test]
    public async Task CountAndCondition_OnMoreStringsThanFitTheBudget_HoldOneSeriesAtATime()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            string.Concat(Enumerable.Range(0, 20_000).Select(i => $"m,h={i % 100} v=1,s=\"{i:D50}\" {i}\n")),
            options => options with { Query = new() { MaxBytesPerQuery = 1 << 20 } });

        Assert.That(await test.RunAsync($"SELECT count(*) FROM m; SELECT count(v) FROM m WHERE s = '{7:D50}'"), Is.EqualTo("m: 0 20000i 20000i; m: 0 1i"));
        Assert.That(await test.RunAsync("SELECT count(distinct(s)) FROM m"), Does.StartWith("error"));
    }
}
