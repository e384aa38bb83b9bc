using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Runs the examples of docs/using/modeling.md.</summary>
public sealed partial class ModelingGuideTests
{
    private const string WritePath = "/write?db=guide&precision=s&duplicates=keep";
    private const string QueryPath = "/query?db=guide&epoch=s";

    [Test]
    public async Task Run_EveryExample_ReturnsWhatIsShown()
    {
        string page = (await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "docs", "using/modeling.md"))).ReplaceLineEndings("\n");
        ILookup<string, string> blocks = CodeBlock().Matches(page).ToLookup(block => block.Groups["language"].Value, block => block.Groups["code"].Value);
        await using RunningServer server = await RunningServer.StartAsync();
        server.Client.DefaultRequestHeaders.Add("Accept", "text/csv");
        var results = new List<string>();

        Response written = await server.WriteAsync(WritePath, string.Concat(blocks["text"]));
        foreach (string query in blocks["sql"])
        {
            results.Add((await server.PostFormAsync(QueryPath, ("q", query))).Text);
        }

        Assert.That(page, Does.Contain(WritePath).And.Contain(QueryPath));
        Assert.That((written.Status, results.Count), Is.EqualTo((204, 5)));
        Assert.That(results, Is.EqualTo(blocks["csv"]));
    }

    [GeneratedRegex(@"^```(?<language>\w+)\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
