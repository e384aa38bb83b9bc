using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Embedded;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Time;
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

    [TestCase("m v=1 0", 1)]
    [TestCase("", 0)]
    public async Task CreateDefaultPolicy_WarnsIfItTakesOverData(string lines, int warnings)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(lines);

        Assert.That(await WarningsAsync(test, "CREATE RETENTION POLICY p ON d DURATION 1d REPLICATION 1 DEFAULT"), Has.Count.EqualTo(warnings));
    }

    [Test]
    public async Task Write_OlderThanAnEnforcedPolicy_IsRejected()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            configure: options => options with { Storage = options.Storage with { EnforceRetentionPolicies = true } });
        await test.RunAsync("ALTER RETENTION POLICY autogen ON d DURATION 1h; CREATE RETENTION POLICY p ON d DURATION INF REPLICATION 1");
        await test.WriteAsync("m v=1 0", policy: "p");

        Assert.That(await RejectedAsync(test, "m v=2 0\nm v=3 86000"), Has.One.Items.And.All.Contains("older than the retention"));
        Assert.That(await test.RunAsync("SELECT v FROM m; SELECT v FROM p.m"), Is.EqualTo("m: 86000 3; m: 0 1"));
    }

    [Test]
    public async Task Write_TagsDbAndExportedDb_StayApartOrAreRejected()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("a,exported_db=e x=1 0\na,db=e x=2 0\na,db=f,exported_db=g x=3 0\nb,db=e x=1 0");

        Assert.That(await RejectedAsync(test, "b,exported_db=e x=2 0\nb,db=f,exported_db=g x=3 0"), Has.Length.EqualTo(2).And.All.Contains("exported_db"));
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
        Assert.That(await WarningsAsync(test, "SELECT s FROM r"), Has.One.Contains("schema catalog was corrupt"));
        string dump = string.Concat(test.Database.Open.InfluxQL.ExportLines("d", TimeRange.All, new(), CancellationToken.None)
            .Select(lines => System.Text.Encoding.UTF8.GetString(lines.Span)));
        Assert.That(dump, Does.Match("(?s)POLICY:autogen\nr s=\"base\" .*r_v value=1 .*POLICY:y\nr s=\"y\" .*r_v value=100 "));

        Task<TestDatabase> OpenAsync() => TestDatabase.OpenAsync(configure: options => options with { FileSystem = disk });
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

    private static async Task<IReadOnlyList<string>> WarningsAsync(TestDatabase test, string statement)
    {
        using InfluxResult result = await test.Database.QueryInfluxQLAsync(statement, new InfluxQueryParameters { Database = "d" });
        return result.Statements[0].Warnings;
    }

    private static async Task<string[]> RejectedAsync(TestDatabase test, string lines)
    {
        WriteReport report = await test.Database.WriteLineProtocolAsync(
            PipeReader.Create(new ReadOnlySequence<byte>(System.Text.Encoding.UTF8.GetBytes(lines))),
            new LineProtocolRequest { ReceivedNs = 0, DatabaseLabel = "d", Precision = LineProtocolPrecision.Seconds });
        return [.. report.Errors.Select(error => $"{error}")];
    }
}
