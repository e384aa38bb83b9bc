using System.Text.RegularExpressions;

namespace Tsdb.Repository.Tests;

/// <summary>Checks that the maps of the code are true: they cover the large directories, and name only types that exist.</summary>
public sealed partial class ProjectMapTests
{
    private const int LargeLines = 2000;

    private static readonly string Internals = Path.Combine(Repository.Root, "docs", "internals");

    [Test]
    public void LargeDirectories_AreDescribed()
    {
        (string Project, string Directory)[] large =
        [
            .. from file in Repository.SourceFiles
               let parts = Repository.Relative(file).Split('/')
               where parts is ["src" or "tools", _, _, _, ..]
               group file by (Project: parts[1], Directory: parts[2]) into directory
               where directory.Sum(file => File.ReadLines(file).Count()) > LargeLines
               select directory.Key,
        ];

        Assert.That(large, Does.Contain(("Tsdb.Import", "Tables")));
        Assert.That(large.Where(each => !Regex.IsMatch(DescriptionOf(each.Project), $"`{each.Directory}[`/]")), Is.Empty);
    }

    [Test]
    public void Architecture_NamesOnlyWhatTheSourcesHave()
    {
        HashSet<string> words = [.. Repository.SourceFiles.SelectMany(file => Word().Matches(File.ReadAllText(file))).Select(word => word.Value)];
        string page = File.ReadAllText(Path.Combine(Internals, "architecture.md"));
        IEnumerable<string> quoted = QuotedName().Matches(page).Select(name => name.Groups[1].Value);
        string[] names = [.. quoted.Where(name => !name.EndsWith(".txt", StringComparison.Ordinal)).SelectMany(name => name.Split('.'))];

        Assert.That(names, Does.Contain("SqlCursor"));
        Assert.That(names.Except(words), Is.Empty);
    }

    // A project's row in projects.md, with the pages that it links to.
    private static string DescriptionOf(string project)
    {
        string row = File.ReadLines(Path.Combine(Internals, "projects.md"))
            .FirstOrDefault(line => line.StartsWith($"| `{project}` |", StringComparison.Ordinal), "");
        return row + string.Concat(LinkedPage().Matches(row).Select(link => File.ReadAllText(Path.Combine(Internals, link.Groups[1].Value))));
    }

    [GeneratedRegex(@"\]\(([^)#]+)")]
    private static partial Regex LinkedPage();

    [GeneratedRegex(@"`([A-Z][A-Za-z0-9]*[a-z][A-Za-z0-9.]*)`")]
    private static partial Regex QuotedName();

    [GeneratedRegex(@"\b[A-Z]\w+")]
    private static partial Regex Word();
}
