using Tsdb.Embedded;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints;

/// <summary>The table in docs/using/databases.md: what each route writes for a name in each kind of data directory, and that the name finds it again.</summary>
public sealed class DatabaseNameTests
{
    private const string Time = "1700000000";

    public enum Kind
    {
        New,
        Labeled,
        Shared,
        Separated,
    }

    [Test]
    public async Task Write_ThenReadExportAndDelete_AgreeOnTheName([Values] Kind kind)
    {
        using var directory = new TemporaryDirectory();
        await using RunningServer server = await StartAsync(directory, kind);
        foreach (string route in (string[])["lines", "table", "samples"])
        {
            foreach (string name in (string[])["", "tsdb", "home"])
            {
                await CheckAsync(server, kind, route, name);
            }
        }
    }

    [TestCase(Kind.New, 1)]
    [TestCase(Kind.Labeled, 2)] // each writer continues the series that it had before the upgrade
    public async Task Point_WithAndWithoutTheDefaultName_IsOneInANewDirectory(Kind kind, int rows)
    {
        using var directory = new TemporaryDirectory();
        await using RunningServer server = await StartAsync(directory, kind);
        foreach (string route in (string[])["lines", "table", "samples"])
        {
            await WriteAsync(server, route, "m", "");
            await WriteAsync(server, route, "m", "tsdb");
        }

        await server.PostFormAsync("/query?db=tsdb", ("q", "SELECT * INTO m FROM m GROUP BY *"));
        await server.WriteAsync("/write?precision=s", $"# CONTEXT-DATABASE:tsdb\nm,unit=7 value=1.5 {Time}");
        await server.WriteAsync("/api/v1/import/prometheus", $"m{{unit=\"7\",db=\"tsdb\"}} 1.5 {Time}000\n");

        Assert.That(await QueryAsync(server, "tsdb", "SELECT count(*) AS n FROM m"), Is.EqualTo($"n\n{rows}\n"));
        Assert.That((await server.GetAsync($"/api/v1/query?query=count(m)&time={Time}")).Result, Does.Contain($"\"{rows}\""));
    }

    [TestCase("/api/v1/export?format=lp", "/write")]
    [TestCase("/api/v1/export?typed=true&match[]={unit=\"7\"}", "/api/v1/import")]
    public async Task Export_OfAnOlderDirectory_IsContinuedInANewOne(string export, string import)
    {
        string line = $"m,db=orders,unit=7 value=1.5,note=\"a\" {Time}";
        using var directory = new TemporaryDirectory();
        await using RunningServer older = await StartAsync(directory, Kind.Labeled);
        await using RunningServer server = await RunningServer.StartAsync();
        await older.WriteAsync("/write?precision=s&db=tsdb", line);

        Response imported = await server.WriteAsync(import, (await older.GetAsync(export)).Text);
        Assert.That(await QueryAsync(server, "tsdb", "SELECT db, value, note FROM m"), Is.EqualTo("db,value,note\norders,1.5,a\n"), imported.Text);

        await server.WriteAsync("/write?precision=s&db=tsdb", line);
        Assert.That(await QueryAsync(server, "tsdb", "SELECT count(*) AS n FROM m"), Is.EqualTo("n\n1\n"));
    }

    [TestCase("home", "tsdb work")]
    [TestCase("tsdb", "home work")]
    [TestCase("unused", "tsdb home work")]
    public async Task DeleteSeries_WithADatabase_LeavesTheOthers(string name, string remaining)
    {
        await using RunningServer server = await RunningServer.StartAsync();
        foreach (string database in (string[])["tsdb", "home", "work"])
        {
            await server.WriteAsync($"/write?db={database}", $"m,of={database} value=1");
        }

        Response response = await server.PostFormAsync("/api/v1/admin/tsdb/delete_series", ("match[]", "m"), ("match[]", "m{db=\"work\"}"), ("db", name));

        Assert.That(response.Status, Is.EqualTo(204), response.Text);
        IEnumerable<string?> left = (await server.GetAsync("/api/v1/label/of/values")).Data.EnumerateArray().Select(value => value.GetString());
        Assert.That(left, Is.EquivalentTo(remaining.Split(' ')));
    }

    [Test]
    public async Task Delete_OfAWholeDatabase_BesideAnExportersMetric_IsRejectedOnEachRoute()
    {
        const string DeleteSeries = "/api/v1/admin/tsdb/delete_series";
        await using RunningServer server = await RunningServer.StartAsync();
        await server.WriteAsync("/write?db=shop", "m value=1");
        await server.WriteAsync("/api/v1/import/prometheus", "pg_size_bytes{db=\"shop\"} 1\n");

        Response[] responses =
        [
            await server.PostFormAsync("/query", ("q", "DROP DATABASE shop")),
            await server.WriteAsync("/api/v2/delete?bucket=shop", """{"start":"2000-01-01T00:00:00Z","stop":"2200-01-01T00:00:00Z"}"""),
            await server.PostFormAsync(DeleteSeries, ("match[]", "{__name__=~\".+\"}"), ("db", "shop")),
        ];

        Assert.That(responses.Select(response => response.Text), Has.All.Contain("the label db of pg_size_bytes"));
        Assert.That((await server.GetAsync("/api/v1/label/__name__/values")).Text, Does.Contain("[\"m\",\"pg_size_bytes\"]"));
        Assert.That((await server.PostFormAsync(DeleteSeries, ("match[]", "{db=\"shop\"}"))).Status, Is.EqualTo(204));
        Assert.That((await server.PostFormAsync("/query", ("q", "DROP DATABASE shop; SHOW DATABASES"))).Text, Does.Not.Contain("shop"));
    }

    [TestCase("home", "shares its series")]
    [TestCase("", "must not be empty")]
    public async Task DeleteSeries_WithANameThatLimitsNothing_IsRejected(string name, string reason)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Write:AddDatabaseLabel", "false"));
        await server.WriteAsync("/write?db=work", "m value=1");

        Response response = await server.PostFormAsync("/api/v1/admin/tsdb/delete_series", ("match[]", "m"), ("db", name));

        Assert.That((response.Status, response.Text.Contains(reason, StringComparison.Ordinal)), Is.EqualTo((400, true)), response.Text);
        Assert.That(await QueryAsync(server, "work", "SELECT count(*) AS n FROM m"), Is.EqualTo("n\n1\n"));
    }

    [Test]
    public async Task Table_InADatabaseWithItsOwnDefaultPolicy_IsFoundUnderThatName()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Write:AddDatabaseLabel", "false"));
        await server.PostFormAsync("/query", ("q", "CREATE DATABASE home; CREATE RETENTION POLICY week ON home DURATION INF REPLICATION 1 DEFAULT"));

        await WriteAsync(server, "table", "m", "home");

        Assert.That(await QueryAsync(server, "home", "SELECT count(*) AS n FROM m"), Is.EqualTo("n\n1\n"));
    }

    [Test]
    public async Task Query_ThatLeavesOutSamples_HasAWarningHeaderEvenIfItIsLarge([Values(2, 100_000)] int count)
    {
        await using RunningServer server = await RunningServer.StartAsync();
        IEnumerable<string> samples = Enumerable.Range(1, count).Select(i => $"rpc {(i == count ? "NaN" : "1")} {1_700_000_000_000 + i}\n");
        await server.WriteAsync("/api/v1/import/prometheus", string.Concat(samples));

        Response plain = await server.GetAsync("/api/v3/query_sql?format=csv&q=SELECT * FROM rpc");
        Response typed = await server.GetAsync("/api/v3/query_sql?format=typed&q=SELECT * FROM rpc");

        Assert.That((plain.Status, plain.Text.Count('\n')), Is.EqualTo((200, count)));
        Assert.That(plain.Header("Warning"), Does.Contain("left out: the NaN samples of rpc"));
        Assert.That(typed.Text, Does.Contain("\"warnings\":[]").And.Contain("hint: left out: the NaN samples of rpc"));
    }

    private static async Task<RunningServer> StartAsync(TemporaryDirectory directory, Kind kind)
    {
        if (kind != Kind.New)
        {
            var older = new StorageOptions { LabelsDatabasesWhenNew = kind == Kind.Labeled, UnifiesDefaultWhenNew = false };
            await using TimeSeriesDatabase library = await TimeSeriesDatabase.OpenAsync(directory.Path, new() { Storage = older });
            library.WriteRecord(new Seed(1), kind == Kind.Separated ? "home" : null);
        }

        return await RunningServer.StartAsync(("DataDirectory", directory.Path));
    }

    private static async Task CheckAsync(RunningServer server, Kind kind, string route, string name)
    {
        (string table, string database) = ($"{route}{name}", name is "" ? "tsdb" : name);
        string cell = $"{route} with db={name}";
        await WriteAsync(server, route, table, name);

        string series = (await server.GetAsync($"/api/v1/export?match[]={table}")).Text;
        Assert.That(series.Contains($"\"db\":\"{name}\"", StringComparison.Ordinal), Is.EqualTo(AddsLabel(kind, route, name)), cell);
        Assert.That(await QueryAsync(server, database, $"SELECT unit, value FROM {table}"), Is.EqualTo("unit,value\n7,1.5\n"), cell);
        Assert.That((await server.GetAsync($"/api/v1/export?match[]={table}&db={database}")).Text, Is.EqualTo(series), cell);
        Assert.That((await server.GetAsync($"/api/v1/export?format=lp&db={database}")).Text, Does.Contain($"{table},unit=7 value=1.5"), cell);
        if (route != "samples")
        {
            // The values would make unit a field.
            await server.WriteAsync($"/api/v1/import/table?measurement={table}&db={name}", "time,unit,value\n1700000001,8,2.5\n");
            Assert.That(await QueryAsync(server, database, $"SELECT unit || '' AS u FROM {table} ORDER BY 1"), Is.EqualTo("u\n7\n8\n"), cell);
        }

        // Where databases share their series, a deletion that names one cannot tell whose the rows are.
        bool isShared = kind == Kind.Shared || (kind == Kind.Separated && name != "home");
        await server.PostFormAsync(isShared ? "/query" : $"/query?db={database}", ("q", $"DELETE FROM {table}"));
        Assert.That((await server.GetAsync($"/api/v1/export?match[]={{__name__=~\"{table}(_.*)?\"}}")).Text, Is.Empty, cell);
    }

    private static bool AddsLabel(Kind kind, string route, string name) => (kind, name) switch
    {
        (Kind.Labeled, "tsdb") => route != "samples",
        (not Kind.Shared, "home") => true,
        _ => false,
    };

    private static async Task WriteAsync(RunningServer server, string route, string table, string name)
    {
        Response response = await (route switch
        {
            "lines" => server.WriteAsync($"/write?precision=s&db={name}", $"{table},unit=7 value=1.5 {Time}"),
            "table" => server.WriteAsync($"/api/v1/import/table?measurement={table}&columns=unit:tag&db={name}", $"time,unit,value\n{Time},7,1.5\n"),
            _ => server.WriteAsync($"/api/v1/import/prometheus?db={name}", $"{table}{{unit=\"7\"}} 1.5 {Time}000\n"),
        });
        Assert.That(response.Status, Is.LessThan(300), response.Text);
    }

    private static async Task<string> QueryAsync(RunningServer server, string database, string query)
    {
        Response response = await server.GetAsync($"/api/v3/query_sql?format=csv&db={database}&q={Uri.EscapeDataString(query)}");
        Assert.That(response.Header("Warning"), Is.Null, query);
        return response.Text;
    }

    private sealed record Seed(double Value);
}
