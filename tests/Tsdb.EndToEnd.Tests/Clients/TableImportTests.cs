using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Tsdb.Client;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Imports of tables into server processes: by the manual, across restarts and kills, and with little memory.</summary>
public sealed class TableImportTests
{
    private const long StartSeconds = 1_713_009_600;

    private static readonly string Tool = RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");

    [Test]
    public async Task Manual_Commands_PrintWhatItShows()
    {
        ClientProgram.Require("bash", "curl");
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"]);
        File.Copy(Path.Combine(RepositoryPaths.Root, "data-samples", "freezer.csv"), directory["freezer.csv"]);
        string page = (await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "docs", "using", "tables.md"))).ReplaceLineEndings("\n");
        string address = server.Client.BaseAddress!.AbsoluteUri.TrimEnd('/');
        MatchCollection examples = Regex.Matches(page, @"^\$ (.*)\n((?:(?!\$ |```).*\n)*)", RegexOptions.Multiline);
        Assert.That(examples, Has.Count.EqualTo(5));
        foreach (Match example in examples)
        {
            string command = example.Groups[1].Value.Replace("http://127.0.0.1:9201", address, StringComparison.Ordinal);
            string script = $$"""export TZ=UTC; tsdb() { dotnet "$0" "$@" --server {{address}}; }; exec 2>&1; {{command}}""";

            (_, string output) = await ClientProgram.RunAsync(directory.Path, ClientProgram.PathOf("bash"), "-c", script, Tool);

            Assert.That(Regex.Replace(output, @" --to \S+|Importing: \d+%\n", ""), Does.StartWith(example.Groups[2].Value.Split('…')[0]), command);
        }
    }

    [Test]
    public async Task Post_MembersMissingReorderedNewAndRetyped_EachValueHasItsColumnAndSeries()
    {
        string[] members = ["p+", "p-", "P", "p", "door", "mode", "air.t", "e (mWh)", "e (MWh)", "last_cleaning", "cost $", "cost €"];
        var random = new Random(TestSize.Seed);
        var sent = new List<(string Table, long Seconds, string Device, string Member, string Value)>();
        using var directory = new TemporaryDirectory();
        for (int run = 0, seconds = 0; run < TestSize.Of(quick: 3, full: 20); run++)
        {
            await using ServerProcess server = await ServerProcess.StartAsync(directory.Path);
            for (int post = 0; post < 60; post++, seconds++)
            {
                (string table, string device) = ($"t{random.Next(6)}", $"{"a7"[random.Next(2)]}");
                KeyValuePair<string, JsonNode?>[] values = [.. members.Where(_ => random.Next(3) == 0).DefaultIfEmpty("door").Select(Draw)];
                KeyValuePair<string, JsonNode?>[] row = [new("ts", StartSeconds + seconds), new("device", device), .. values];
                random.Shuffle(row);
                Assert.That(await PostAsync(server, $"db=d&measurement={table}", new JsonObject(row).ToJsonString()), Does.Contain("\"success\""));
                sent.AddRange(values.Select(value => (table, StartSeconds + seconds, device, value.Key, $"{value.Value}")));
            }

            string[] expected = await Task.WhenAll(sent.Select(one => LineOfAsync(server, one)));
            Assert.That(Values(await server.Client.GetStringAsync("/api/v1/export?format=lp&db=d")).Order(), Is.EqualTo(expected.Order()));
            await server.KillAsync();
        }

        KeyValuePair<string, JsonNode?> Draw(string member) =>
            new(member, random.GetItems<JsonNode>([random.Next(1000), random.Next(1000) + 0.5, $"w{random.Next(9)}", true], 1)[0]);

        static async Task<string> LineOfAsync(ServerProcess server, (string Table, long Seconds, string Device, string Member, string Value) one)
        {
            JsonNode mapping = JsonNode.Parse(await server.Client.GetStringAsync($"/api/v1/import/table/mapping?db=d&measurement={one.Table}"))!;
            JsonNode column = mapping["columns"]!.AsArray().Single(saved => (string?)saved!["source"] == one.Member)!;
            return $"{one.Table},device={one.Device} {column["key"]}={(one.Value == "true" ? "1" : one.Value)} {one.Seconds}000000000";
        }
    }

    [Test]
    public async Task Import_SecondSourceWithAWriteToken_IsRefusedWhole()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"]);
        server.AllowFirstToken();
        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", await CreateTokenAsync("name=root&allow=read,write,admin"));
        string token = await CreateTokenAsync("name=job&allow=write");
        await File.WriteAllTextAsync(directory["m.csv"], "time,tank,level\n2024-01-01,north,1\n2024-01-02,north,2\n");
        string[] command = [Tool, "import", "m.csv", "--db", "d", "--server", $"{server.Client.BaseAddress}", "--token", token];

        (int first, string output) = await ClientProgram.RunAsync(directory.Path, "dotnet", command);
        await File.WriteAllTextAsync(directory["m.csv"], "time,tank,level\n2024-01-02,south,5\n2024-01-03,south,6\n");
        (int second, string refusal) = await ClientProgram.RunAsync(directory.Path, "dotnet", command);

        Assert.That((first, second), Is.EqualTo((0, 1)), output + refusal);
        Assert.That(await server.Client.GetStringAsync("/api/v1/export?format=lp&db=d"), Does.Contain("north").And.Not.Contain("south"));

        async Task<string> CreateTokenAsync(string parameters)
        {
            using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/tokens?{parameters}", content: null);
            return (string)JsonNode.Parse(await response.Content.ReadAsStringAsync())!["data"]!["secret"]!;
        }
    }

    [Test]
    public async Task Replace_KilledAtAnyTimeAndRepeated_HasEachRowOnce()
    {
        const int rows = 20_000;
        string file = "time,lane,v\n" + string.Concat(Enumerable.Range(0, rows).Select(i => $"{DateTime.UnixEpoch.AddDays(1).AddSeconds(i):s},{i % 3},{i}\n"));
        var random = new Random(TestSize.Seed);
        using var directory = new TemporaryDirectory();
        string? interrupted = null;
        for (int round = 0; round <= TestSize.Of(quick: 2, full: 30); round++)
        {
            await using ServerProcess server = await ServerProcess.StartAsync(directory.Path);
            Assert.That(await PostAsync(server, interrupted ?? Options(round), file), Does.Contain("\"success\""));
            Assert.That(
                await server.Client.GetStringAsync("/api/v3/query_sql?db=d&q=SELECT count(*) AS n, count(DISTINCT v) AS d FROM m"),
                Does.Contain($$"""{"n":{{rows}},"d":{{rows}}}"""));

            Task<string> replacing = PostAsync(server, interrupted = Options(round + 1), file);
            await replacing.EndsWithinAsync(TimeSpan.FromMilliseconds(random.Next(200)));
            await server.KillAsync();
            await ((Task)replacing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        static string Options(int round) => $"db=d&measurement=m&replace=true&timezone=-0{round % 7}:00&columns=lane:{(round % 2 == 0 ? "tag" : "field")}";
    }

    [TestCase("0 0 1", "keep", "0 1 2")]
    [TestCase("5 0 5 0", "keep", "1 3 0 2")]
    [TestCase("0 0 0 9", "keep", "0 1 2 3")]
    [TestCase("0 5 0", "overwrite", "2 1")]
    public async Task Write_EqualTimes_AreOrderedAlikeOnEveryRoute(string ticks, string duplicates, string order)
    {
        using var directory = new TemporaryDirectory();
        string database = $"equal{TestContext.CurrentContext.Test.ID}";
        Row[] rows = [.. ticks.Split(' ').Select((tick, i) => new Row(DateTimeOffset.UnixEpoch.AddTicks(long.Parse(tick, CultureInfo.InvariantCulture)), i))];
        string file = "time,v\n" + string.Concat(rows.Select(row => $"{row.Time:O},{row.V}\n"));
        await File.WriteAllTextAsync(directory["tool.csv"], file);
        await using var client = new TsdbClient(SharedServer.Address);

        await PostAsync(SharedServer.Server, $"db={database}&measurement=http&duplicates={duplicates}", file);
        await ClientProgram.RunAsync(
            directory.Path, "dotnet", Tool, "import", "tool.csv", "--db", database, "--duplicates", duplicates, "--to", SharedServer.Address);
        await client.WriteRecordsAsync(rows, new() { Database = database, Duplicates = Enum.Parse<TsdbDuplicates>(duplicates, ignoreCase: true) });

        foreach (string table in (string[])["http", "tool", "row"])
        {
            List<double> values = await client.QueryRecordsAsync<double>($"SELECT v FROM {table}", null, database).ToListAsync();
            Assert.That(string.Join(' ', values), Is.EqualTo(order), table);
        }
    }

    [Test]
    [Platform(Exclude = "Win")]
    public async Task Import_LargeWorkbook_FitsASmallHeap([Values] bool isUploaded)
    {
        int rows = TestSize.Of(quick: 20_000, full: 1_000_000);
        string[] limit = ["env", "DOTNET_GCHeapHardLimit=10000000"];
        using var directory = new TemporaryDirectory();
        await File.WriteAllBytesAsync(directory["m.xlsx"], Workbooks.Of(Enumerable.Range(0, rows).Select(Cells).Prepend(Header("time", "sensor", "v"))));
        await using ServerProcess server = await ServerProcess.StartAsync(new ServerEnvironment(limit, directory["socket"]), directory["data"]);
        string address = server.Client.BaseAddress!.AbsoluteUri;
        string[] command = isUploaded
            ? ["curl", "-sS", "--fail-with-body", "--data-binary", "@m.xlsx", $"{address}api/v1/import/table?db=d&measurement=m&timezone=UTC"]
            : ["dotnet", Tool, "import", "m.xlsx", "--db", "d", "--timezone", "UTC", "--to", address];

        (int exitCode, string output) = await ClientProgram.RunAsync(directory.Path, limit[0], [limit[1], .. command]);

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(await server.Client.GetStringAsync("/query?db=d&q=SELECT sum(v) FROM m"), Does.Contain($",{(long)rows * (rows - 1) / 2}]"));

        static string Header(params string[] names) => string.Concat(names.Select(Workbooks.Text));

        static string Cells(int i) => Workbooks.Time(DateTime.UnixEpoch.AddYears(54).AddSeconds(i / 10)) + Workbooks.Text($"s{i % 10}") + Workbooks.Number(i);
    }

    // A line per field, without the quotes of strings. Among numbers, true is 1.
    private static IEnumerable<string> Values(string export) =>
        from line in Regex.Matches(export, @"^(t\S*) (.*) (\d+)$", RegexOptions.Multiline)
        from value in line.Groups[2].Value.Replace("\"", "", StringComparison.Ordinal).Replace("=true", "=1", StringComparison.Ordinal).Split(',')
        select $"{line.Groups[1]} {value} {line.Groups[3]}";

    private static async Task<string> PostAsync(ServerProcess server, string parameters, string table)
    {
        using var body = new StringContent(table);
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/import/table?{parameters}", body);
        return await response.Content.ReadAsStringAsync();
    }

    private sealed record Row(DateTimeOffset Time, double V);
}
