using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Tests <c>tsdb query</c> with InfluxQL and SQL, and <c>tsdb export</c> of line protocol.</summary>
public sealed class InfluxToolTests
{
    [Test]
    public async Task Export_ImportedAfterDrop_RestoresTypesAndPolicies()
    {
        using var directory = new TemporaryDirectory();
        const string select = "SELECT * FROM gate GROUP BY *; SELECT * FROM week.gate; SHOW FIELD KEYS";
        await PostAsync("/query?q=CREATE DATABASE tool; CREATE RETENTION POLICY week ON tool DURATION INF REPLICATION 1", "");
        await PostAsync("/write?db=tool", "gate,side=[red]west state=\"two\nlines\",id=9007199254740993i,open=true 1700000000000000001");
        await PostAsync("/write?db=tool&rp=week", "gate level=2 1700000000000000001");
        string before = await PostAsync($"/query?db=tool&q={select}", "");

        Assert.That((await RunAsync("export", "tool.lp.gz", "--db", "tool")).ExitCode, Is.Zero);
        (int exitCode, string output) = await RunAsync("query", "--db", "tool", $"{select}; DROP DATABASE tool; {select}");
        Assert.That((await RunAsync("import", "tool.lp.gz")).ExitCode, Is.Zero);

        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Match(@"\[red\]west .* 2023-11-14T22:13:20.000000001Z .* 9007199254740993 .* true .* two").And.Contain("database not found"));
        Assert.That(await PostAsync($"/query?db=tool&q={select}", ""), Is.EqualTo(before));

        Task<(int ExitCode, string Output)> RunAsync(params string[] arguments) => ClientProgram.RunAsync(
            directory.Path, "dotnet", [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments, "--server", SharedServer.Address]);
    }

    [TestCase("--sql", "SELECT *, tz(time, '+02:00') AS t FROM door", 0, @"9007199254740993 .* \[red\] .*22:13:20.000000001Z .*00:13:20.000000001\+02:00")]
    [TestCase("--sql --json --partial", "SELECT 7 / 2 AS n FROM door", 0, """^\[{"n":3}\]""")]
    [TestCase("--sql", "SELECT sides FROM door", 1, "sides")]
    [TestCase("--sql --start -1h", "SELECT 1", 1, "only to PromQL. In SQL")]
    [TestCase("--partial", "SELECT 1", 1, @"add\s+--sql")]
    public async Task Query_WithOrWithoutSql_UsesThatLanguage(string options, string query, int expectedCode, string pattern)
    {
        await PostAsync("/write?db=toolsql", "door,side=[red] id=9007199254740993i 1700000000000000001");
        string[] arguments = ["query", query, "--db", "toolsql", "--server", SharedServer.Address, .. options.Split(' ')];
        (int exitCode, string output) =
            await ClientProgram.RunAsync(RepositoryPaths.Root, "dotnet", [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments]);

        Assert.That(output, Does.Match(pattern));
        Assert.That(exitCode, Is.EqualTo(expectedCode));
    }

    private static async Task<string> PostAsync(string path, string body)
    {
        using var content = new StringContent(body);
        using HttpResponseMessage response = await SharedServer.Server.Client.PostAsync(path, content);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
