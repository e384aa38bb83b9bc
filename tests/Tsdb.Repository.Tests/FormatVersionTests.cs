using System.Globalization;
using System.Text.RegularExpressions;

namespace Tsdb.Repository.Tests;

/// <summary>Checks the table of first commits in docs/formats.md.</summary>
public sealed partial class FormatVersionTests
{
    private static readonly IList<Match> Rows = Row().Matches(File.ReadAllText(Path.Combine(Repository.Root, "docs", "formats.md")));

    [Test]
    public void EveryVersionInTheCode_HasOneFirstCommit()
    {
        string[] declared =
        [
            .. from file in Repository.SourceFiles
               where Repository.Relative(file).Split('/')[0] is "src" or "tools"
               from constant in VersionConstant().Matches(File.ReadAllText(file))
               from version in Enumerable.Range(1, int.Parse(constant.Groups["version"].Value, CultureInfo.InvariantCulture))
               select $"{Path.GetFileNameWithoutExtension(file)} {version}",
        ];
        IEnumerable<string> listed = from row in Rows from version in row.Groups["version"].Captures select $"{row.Groups["type"]} {version}";

        Assert.That(declared, Does.Contain("WalFormat 2"));
        Assert.That(listed, Is.Unique);
        Assert.That(declared.Except(listed), Is.Empty, "Add the version to docs/formats.md#versions.");
        foreach (Match row in Rows)
        {
            CaptureCollection versions = row.Groups["version"].Captures;
            Assert.That(versions.Select(version => version.Value), Is.EqualTo(Enumerable.Range(1, versions.Count).Select(number => $"{number}")), row.Value);
        }
    }

    [Test]
    public void FirstCommits_AreInTheHistoryInOrder()
    {
        Assume.That(Repository.Git("rev-parse", "--is-shallow-repository") is ["false"], "The git history is missing or shallow.");

        List<string> history = [.. Repository.Git("rev-list", "--reverse", "--topo-order", "HEAD").Select(commit => commit[..8])];
        foreach (Match row in Rows)
        {
            Assert.That(row.Groups["commit"].Captures.Select(commit => history.IndexOf(commit.Value)), Is.Ordered.And.No.Member(-1), row.Value);
        }
    }

    [GeneratedRegex(@"^\| [^|]+ \| `(?<type>\w+)` \|(,? (?<version>\d+): (?<commit>[0-9a-f]{8}))+ \|", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"const \w+ (\w*Version|CurrentFormat) = (?<version>\d+);")]
    private static partial Regex VersionConstant();
}
