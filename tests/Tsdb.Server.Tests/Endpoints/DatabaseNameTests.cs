using Tsdb.Embedded;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints;

/// <summary>The table in docs/using/databases.md: what each route writes for a name in each kind of data directory, and that the name finds it again.</summary>
public sealed class DatabaseNameTests
{
    private const string Time = "1700000000";

    public enum Kind
    {
        Labeled,
        Shared,
        Separated,
    }

    [Test]
    public async Task Write_ThenReadExportAndDelete_AgreeOnTheName([Values] Kind kind)
    {
        using var directory = new TemporaryDirectory();
        if (kind != Kind.Labeled)
        {
            await using TimeSeriesDatabase library = await TimeSeriesDatabase.OpenAsync(directory.Path);
            library.WriteRecord(new Seed(1), kind == Kind.Separated ? "home" : null);
        }

        await using RunningServer server = await RunningServer.StartAsync(("DataDirectory", directory.Path));
        foreach (string route in (string[])["lines", "table", "samples"])
        {
            foreach (string name in (string[])["", "tsdb", "home"])
            {
                await CheckAsync(server, kind, route, name);
            }
        }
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
        (Kind.Labeled or Kind.Separated, "home") => true,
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
