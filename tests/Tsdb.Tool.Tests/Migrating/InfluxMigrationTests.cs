using System.Text.Json;
using Tsdb.Testing.Influx;
using Tsdb.Testing.S3;
using Tsdb.Tool.Migrating;
using static Tsdb.Tool.Tests.Migrating.MigrationHarness;

namespace Tsdb.Tool.Tests.Migrating;

public sealed class InfluxMigrationTests
{
    private const long WeekNs = 7 * 86_400_000_000_000;

    private static readonly string? Workload = Environment.GetEnvironmentVariable("TSDB_INFLUX_LINES");
    private static readonly int PageRows = Workload is null ? 1000 : 200_000;

    private MigrationHarness _servers = null!;

    private HttpClient Source => _servers.Source;

    private HttpClient Target => _servers.Target;

    [OneTimeSetUp]
    public async Task StartServersAsync() => _servers = await StartAsync(maxRows: 2 * PageRows);

    [OneTimeTearDown]
    public async Task StopServersAsync()
    {
        if (_servers is not null)
        {
            await _servers.DisposeAsync();
        }
    }

    [SetUp]
    public async Task EmptySourceAsync()
    {
        foreach (JsonElement database in await FirstColumnAsync("SHOW DATABASES"))
        {
            await QueryAsync(Source, "", $"DROP DATABASE {QueryClient.Quote(database.GetString()!)}");
        }
    }

    [Test]
    public async Task Import_SourceWithoutTheStatementsThatInfluxDb2Lacks_KeepsTheTypeOfEachShard()
    {
        const long HourNs = 3_600_000_000_000;
        await QueryAsync(Source, "", "CREATE DATABASE second WITH SHARD DURATION 1h");
        await WriteAsync(Source, "second", $"""
            plain v=1i -9223372036854775806
            plain v=2i 9223372036854775806
            mixed v=1.5 -1
            mixed v=2i 0
            mixed v=3i {HourNs - 1}
            mixed v="text" {HourNs}
            mixed v=true {50 * WeekNs}
            """);
        using RawHttpServer proxy = _servers.Proxy(Task.FromResult, "SHOW SHARD GROUPS", "SHOW CONTINUOUS QUERIES");

        string output = await _servers.ImportAsync(0, "", proxy.Address);

        Assert.That(output, Does.Contain("7 values in 2 fields; all counts are equal").And.Contain("retention periods of its buckets"));
        await _servers.AssertEqualAsync("second", "SELECT * FROM plain", "SHOW FIELD KEYS FROM plain", $"SELECT v::string FROM mixed WHERE time = {HourNs}");
        Assert.That((await QueryAsync(Target, "second", "SHOW FIELD KEYS FROM mixed")).Text, Does.Contain("integer").And.Contain("float"));
    }

    [Test]
    public async Task Import_OddNamesTypesAndPolicies_CopiesAll()
    {
        const string Odd = "a \"b\"&ü";
        await QueryAsync(Source, "", """
            CREATE DATABASE _internal; CREATE DATABASE empty; CREATE DATABASE "a \"b\"&ü";
            CREATE DATABASE p WITH DURATION 30d NAME month; CREATE RETENTION POLICY ever ON p DURATION INF REPLICATION 1;
            CREATE CONTINUOUS QUERY "c q" ON p RESAMPLE FOR 104w BEGIN SELECT mean(v) INTO ever.means FROM m GROUP BY time(52w), * END;
            CREATE DATABASE dropped; CREATE RETENTION POLICY kept ON dropped DURATION INF REPLICATION 1; DROP RETENTION POLICY autogen ON dropped
            """);
        await WriteAsync(Source, "p", "m v=1");
        await WriteAsync(Source, "p", "m v=2 1", "ever");
        await WriteAsync(Source, "dropped", "m v=3 1", "kept");
        await WriteAsync(Source, Odd, $"""
            types,t=x f=1,i=9007199254740993i,b=true,s="a\\b\"c
            # d\\",t=-0 -9223372036854775806
            types f=1.7976931348623157e308,i=-9223372036854775808i,s="" -1
            types,db=x f=5e-324,i=-200i,b=false 0
            types,t=a{'\r'}b,k{'\r'}=c{'\r'} f=2 7
            types f=0.1,i=200i 9223372036854775806
            o\ d\,d"\é,k\\\ \==v\\\,'y a"b=1,c\\d=2,e\\\ f=3 5
            mixed v=1.5 0
            mixed v=9007199254740993i {WeekNs}
            mixed v="text" {2 * WeekNs}
            mixed v=true {3 * WeekNs}
            """);
        await WriteAsync(Source, Odd, string.Join('\n', Enumerable.Range(0, 120).Select(i => $"wide f{i}=\"{new string('x', 10_000)}\" 1")));

        string output = await _servers.ImportAsync(0, "");

        Assert.That(output, Does.Contain("4 databases, 1 continuous queries, 144 values in 132 fields; all counts are equal"));
        Assert.That((await QueryAsync(Target, "", "SHOW DATABASES")).Text, Does.Contain("empty").And.Not.Contain("_internal"));
        Assert.That((await QueryAsync(Target, "", "SHOW CONTINUOUS QUERIES")).Text, Does.Contain("RESAMPLE FOR 104w"));
        await _servers.AssertEqualAsync("p", "SHOW RETENTION POLICIES", "SELECT * FROM m", "SELECT * FROM ever.m");
        await _servers.AssertEqualAsync("dropped", "SELECT * FROM kept.m");
        await _servers.AssertEqualAsync(Odd, "SELECT * FROM types", "SHOW FIELD KEYS FROM types", "SELECT * FROM /^o/", "SELECT * FROM wide");
        Assert.That(
            (await QueryAsync(Target, Odd, "SELECT v::float FROM mixed; SELECT v::integer FROM mixed; SELECT v::string FROM mixed")).Text,
            Does.Contain("[0,1.5]").And.Contain($"[{WeekNs},9007199254740993]").And.Contain("\"text\"]").And.Contain($"[{3 * WeekNs},1]"));
    }

    [Test]
    public async Task Import_PointsBeyondTheirDuration_AreKept()
    {
        await QueryAsync(Source, "", "CREATE DATABASE late WITH SHARD DURATION 1h NAME day");
        await WriteAsync(Source, "late", "m v=1 1");
        await QueryAsync(Source, "", "ALTER RETENTION POLICY day ON late DURATION 1d"); // InfluxDB deletes the shard up to 30 min later

        string output = await _servers.ImportAsync(0, "");

        Assert.That(output, Does.Contain("all counts are equal").And.Contain("stays unlimited"));
        Assert.That((await QueryAsync(Target, "late", "SELECT v FROM m")).Text, Does.Contain("[1,1]"));
    }

    [Test]
    public async Task Import_OverlappingShardsWithOtherTypes_KeepsEachValue()
    {
        await QueryAsync(Source, "", "CREATE DATABASE overlap WITH SHARD DURATION 1h NAME p");
        await WriteAsync(Source, "overlap", "m a=9007199254740993i,b=\"text\" 7200000000001");
        await QueryAsync(Source, "", "ALTER RETENTION POLICY p ON overlap SHARD DURATION 1w");
        await WriteAsync(Source, "overlap", "m a=1.5,b=1 1\nm a=2.5,b=2 7200000000002");

        await _servers.ImportAsync(0, "");

        await _servers.AssertEqualAsync("overlap", "SELECT a::integer FROM m", "SELECT a::float FROM m");
        Assert.That((await QueryAsync(Target, "overlap", "SELECT b::string FROM m")).Text, Does.Contain("[7200000000001,\"text\"]"));
    }

    [Test]
    public async Task Import_Killed_ResumesToEqualRows()
    {
        await QueryAsync(Source, "", "CREATE DATABASE w");
        foreach (string lines in Workload is null
            ? [string.Join('\n', Enumerable.Range(0, 3000).Select(i => $"m,t={i % 3} v={i}i {(i % 300 == 0 ? i / 300 * WeekNs : i)}"))]
            : Directory.EnumerateFiles(Workload, "*.lp", SearchOption.AllDirectories).Order().Select(File.ReadAllText))
        {
            await WriteAsync(Source, "w", lines);
        }

        TaskCompletionSource reached = new(), killed = new();
        int slices = 0;
        using RawHttpServer proxy = _servers.Proxy(async body =>
        {
            if (Interlocked.Increment(ref slices) == 8)
            {
                reached.SetResult();
                await killed.Task;
            }

            return body;
        });
        await _servers.ImportAsync(null, "--db w", proxy.Address, reached.Task);
        killed.SetResult();
        string output = await _servers.ImportAsync(0, "--db w", proxy.Address);

        await TestContext.Out.WriteLineAsync($"{output}Peak memory: {_servers.PeakMemoryBytes / 1_000_000} MB");
        Assert.That(output, Does.Contain("Resuming"));
        Assert.That(_servers.PeakMemoryBytes, Is.InRange(1, 300_000_000));
        await _servers.AssertEqualAsync("w", "SHOW FIELD KEYS");
        foreach (JsonElement measurement in await FirstColumnAsync("SHOW MEASUREMENTS"))
        {
            for (long startNs = long.MinValue + 2, endNs; startNs < long.MaxValue; startNs = endNs)
            {
                string select = $"SELECT * FROM \"{measurement}\" WHERE time >= {startNs}";
                endNs = await FirstColumnAsync($"{select} LIMIT 1 OFFSET {PageRows}") is [var next] ? next.GetInt64() : long.MaxValue;
                await _servers.AssertEqualAsync("w", $"{select} AND time <= {endNs - 1} GROUP BY *");
            }
        }
    }

    [Test]
    public async Task Import_TruncatedResponseThenEmptiedTarget_FailsThenCopiesAll()
    {
        await QueryAsync(Source, "", "CREATE DATABASE cut");
        await WriteAsync(Source, "cut", $"m,t=a v=1 1\nm,t=a v=2 {WeekNs}\nm,t=b v=3 {WeekNs}");
        int slices = 0;
        using RawHttpServer proxy = _servers.Proxy(async body =>
        {
            if (++slices == 3)
            {
                await WriteAsync(Source, "cut", $"late v=4 {9 * WeekNs}");
            }

            return slices == 2 ? body[..body.AsSpan().LastIndexOf(body.AsSpan(0, 9))] : body; // without its last chunk
        });

        Assert.That(await _servers.ImportAsync(1, "--db cut --connections 1", proxy.Address), Does.Contain("the response is truncated"));
        await QueryAsync(Target, "", "DROP DATABASE cut");

        Assert.That(await _servers.ImportAsync(0, "--db cut --connections 1", proxy.Address), Does.Contain("Resuming: 1 of 3 values"));
        await _servers.AssertEqualAsync("cut", "SELECT * FROM m GROUP BY *", "SELECT * FROM late");
    }

    [Test]
    public async Task Import_CutOver_CreatesContinuousQueriesLast()
    {
        await QueryAsync(Source, "", "CREATE DATABASE unselected; CREATE DATABASE live");
        await QueryAsync(Source, "", "CREATE CONTINUOUS QUERY q ON live BEGIN SELECT sum(v) INTO s FROM m GROUP BY time(1d) END");
        await WriteAsync(Source, "live", "m v=1 1000000000\nm v=2 2000000000\nm v=4 4000000000");
        Assert.That(await _servers.ImportAsync(0, "--db live --until 2"), Does.Contain("1 databases, 0 continuous queries, 1 values"));

        await WriteAsync(Target, "live", "m v=3 3000000000\nm v=5 5000000000");

        Assert.That(await _servers.ImportAsync(1, "--db live --since 2"), Does.Contain("0 missing and 1 extra").And.Contain("0 continuous queries"));
        Assert.That(await _servers.ImportAsync(0, "--db live --since 2 --allow-extra"), Does.Contain("1 continuous queries, 2 values"));
        Assert.That((await QueryAsync(Target, "live", "SELECT sum(v) FROM m")).Text, Does.Contain("[0,15]"));
    }

    [Test]
    public async Task Import_RejectedPointsAndOtherDefaultPolicy_CopiesTheRestAndFails()
    {
        await QueryAsync(Source, "", "CREATE DATABASE bad WITH NAME other");
        await WriteAsync(Source, "bad", "m v=1,s=\"ÿ\",_name=1 1\nm,__rp__=x v=2 2\nm,t=a\\\nb v=3 3\n_series v=4 4", encoding: System.Text.Encoding.Latin1);
        await WriteAsync(Target, "bad", "m v=9 1");

        string output = await _servers.ImportAsync(1, "--db bad");

        Assert.That(output, Does.Contain("the target rejected points").And.Contain("\"v\": 3 values in the source; 2 missing"));
        Assert.That(output, Does.Contain("the field s of m at 1").And.Contain("the field _name").And.Contain("ALTER RETENTION POLICY \"other\""));
        Assert.That((await QueryAsync(Target, "bad", "SELECT * FROM m; SELECT * FROM other././")).Text, Does.Match(@"\[\[1,9]].*\[\[1,1]]"));
    }

    [Test]
    public async Task Import_WrongPassword_FailsWithoutShowingIt() => Assert.That(
        await _servers.ImportAsync(1, "", new UriBuilder(Source.BaseAddress!) { UserName = "root", Password = "mistaken" }.Uri),
        Does.Contain("401").And.Contain("--username").And.Not.Contain("mistaken"));

    private async Task<JsonElement[]> FirstColumnAsync(string statement)
    {
        InfluxResponse response = await QueryAsync(Source, "w", statement);
        JsonElement result = JsonElement.Parse(response.Text).GetProperty("results")[0];
        return response.HasRows ? [.. result.GetProperty("series")[0].GetProperty("values").EnumerateArray().Select(row => row[0])] : [];
    }
}
