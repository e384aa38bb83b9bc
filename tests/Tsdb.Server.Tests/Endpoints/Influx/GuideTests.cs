using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Runs the examples of the guides: a text block is line protocol, and each query is followed by its result.</summary>
public sealed partial class GuideTests
{
    private const string WritePath = "/write?db=guide&precision=s";

    private static readonly Dictionary<string, (string Path, string Parameter)> Routes = new()
    {
        ["promql"] = ("/api/v1/query?time=2026-01-01T01:00:00Z", "query"),
        ["influxql"] = ("/query?db=guide&epoch=s", "q"),
        ["sql"] = ("/api/v3/query_sql?db=guide&format=csv", "q"),
    };

    [TestCase("modeling.md", "&duplicates=keep", 5)]
    [TestCase("languages.md", "", 3)]
    [TestCase("downsampling.md", "", 1)]
    public async Task Run_EveryExample_ReturnsWhatIsShown(string name, string writeOptions, int queryCount)
    {
        string page = (await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "docs", "using", name))).ReplaceLineEndings("\n");
        (string Language, string Code)[] blocks = [.. CodeBlock().Matches(page).Select(block => (block.Groups["language"].Value, block.Groups["code"].Value))];
        await using RunningServer server = await RunningServer.StartAsync();
        server.Client.DefaultRequestHeaders.Add("Accept", "text/csv");
        string lines = string.Concat(blocks.Where(block => block.Language == "text").Select(block => block.Code));
        int[] queries = [.. Enumerable.Range(0, blocks.Length).Where(index => Routes.ContainsKey(blocks[index].Language))];

        Response written = await server.WriteAsync(WritePath + writeOptions, lines);

        Assert.That(page, Does.Contain(WritePath + writeOptions));
        Assert.That((written.Status, queries.Length), Is.EqualTo((204, queryCount)));
        foreach (int query in queries)
        {
            (string path, string parameter) = Routes[blocks[query].Language];
            Response result = await server.GetAsync($"{path}&{parameter}={Uri.EscapeDataString(blocks[query].Code)}");
            Assert.That(page, Does.Contain(path));
            Assert.That(result.Text.TrimEnd(), Is.EqualTo(blocks[query + 1].Code.TrimEnd()));
        }
    }

    // The last word names the language, so that InfluxQL can be highlighted as SQL.
    [GeneratedRegex(@"^```(\w+ )?(?<language>\w+)\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
