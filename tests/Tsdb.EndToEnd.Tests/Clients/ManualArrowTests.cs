using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Runs the commands and the Python program of docs/using/arrow.md, and compares their output with the page.</summary>
public sealed partial class ManualArrowTests
{
    [Test]
    public async Task Page_CommandsAndProgram_PrintWhatItShows()
    {
        ClientProgram.Require("bash", "curl", "pyarrow-python");
        using var directory = new TemporaryDirectory();
        string page = (await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "docs", "using/arrow.md")))
            .Replace("127.0.0.1:9201", SharedServer.Server.Client.BaseAddress!.Authority, StringComparison.Ordinal).ReplaceLineEndings("\n");
        ILookup<string, string> blocks = Blocks().Matches(page).ToLookup(match => match.Groups[1].Value, match => match.Groups[2].Value);
        string commands = string.Concat(blocks["sh"]).Replace("curl ", "curl -sS ", StringComparison.Ordinal);

        (int shellCode, string table) = await ClientProgram.RunAsync(directory.Path, ClientProgram.PathOf("bash"), "-ec", commands);
        (int pythonCode, string printed) = await ClientProgram.RunAsync(
            directory.Path, ClientProgram.PathOf("pyarrow-python"), "-c", string.Concat(blocks["python"]));

        Assert.That($"{table}\n{printed}", Is.EqualTo(string.Concat(blocks["text"])));
        Assert.That((shellCode, pythonCode), Is.EqualTo((0, 0)));
    }

    [GeneratedRegex(@"^```(\w+)\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Blocks();
}
