using System.Text.RegularExpressions;

namespace Tsdb.Repository.Tests;

/// <summary>Checks that the messages quoted in the manual exist in the product, so that searching for one finds its entry.</summary>
public sealed partial class TroubleshootingPageTests
{
    // The code spans in one column of each table.
    private static IEnumerable<string> QuotedMessages(string page, int column) =>
        from line in File.ReadLines(Path.Combine(Repository.Root, "docs", page))
        where line.StartsWith(column == 1 ? "| `" : "| ", StringComparison.Ordinal)
        from match in CodeSpan().Matches(line.Split('|')[column])
        select match.Groups["text"].Value;

    // Concatenated literals are joined first, so that a wrapped message is on one line.
    private static IEnumerable<string> LinesWithLiterals =>
        from file in Repository.SourceFiles
        where Repository.Relative(file).Split('/')[0] is "src" or "tools"
        from line in Concatenation().Replace(File.ReadAllText(file), "").Split('\n')
        where line.Contains('"', StringComparison.Ordinal) && !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
        select line;

    [TestCase("operating/troubleshooting.md", 1, 40)]
    [TestCase("operating/deletion.md", 4, 15)]
    public void QuotedMessages_OccurInTheSource(string page, int column, int minCount)
    {
        string[] messages = [.. QuotedMessages(page, column)];
        string[] lines = [.. LinesWithLiterals];

        IEnumerable<string> missing =
            from message in messages
            let fragments = message.Split('…')
            where !lines.Any(line => fragments.All(fragment => line.Contains(fragment, StringComparison.Ordinal)))
            select message;

        Assert.That(messages, Has.Length.GreaterThanOrEqualTo(minCount), "The tables of the page were not recognized.");
        Assert.That(missing, Is.Empty, $"Update docs/{page}.");
    }

    [GeneratedRegex("`(?<text>[^`]+)`")]
    private static partial Regex CodeSpan();

    [GeneratedRegex(@"""\s*\+\s*\$?""")]
    private static partial Regex Concatenation();
}
