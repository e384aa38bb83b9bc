using System.Text.RegularExpressions;

namespace Tsdb.Repository.Tests;

/// <summary>Checks the paths and anchors that lead into the manual: from its pages and from source files.</summary>
public sealed partial class ManualLinkTests
{
    private static readonly string Docs = Path.Combine(Repository.Root, "docs");

    [Test]
    public void MarkdownLinks_AreValid()
    {
        IEnumerable<string> broken =
            from page in TrackedFiles(".md")
            from link in LinksOf(page)
            where !Exists(Path.GetDirectoryName(page)!, link.StartsWith('#') ? Path.GetFileName(page) + link : link)
            select $"{Repository.Relative(page)}: {link}";

        Assert.That(broken, Is.Empty);
    }

    [Test]
    public void CitedPages_Exist()
    {
        IEnumerable<string> broken =
            from file in TrackedFiles(".cs", ".ts", ".tsx", ".proto", ".yaml", ".yml", ".sh", ".md")
            from citation in Citation().Matches(File.ReadAllText(file))
            where !Exists(Repository.Root, citation.Value)
            select $"{Repository.Relative(file)}: {citation.Value}";

        Assert.That(broken, Is.Empty);
    }

    [TestCase("README.md", "using")]
    [TestCase("README.md", "dotnet")]
    [TestCase("README.md", "operating")]
    [TestCase("README.md", "internals")]
    [TestCase("formats.md", "formats")]
    public void Index_ListsEveryPage(string index, string directory)
    {
        IEnumerable<string> pages = Directory.GetFiles(Path.Combine(Docs, directory), "*.md").Select(page => $"{directory}/{Path.GetFileName(page)}");

        Assert.That(pages.Except(LinksOf(Path.Combine(Docs, index))), Is.Empty, $"Add the page to docs/{index}.");
    }

    private static IEnumerable<string> TrackedFiles(params string[] extensions)
    {
        IReadOnlyList<string> files = Repository.TrackedFiles;
        Assume.That(files, Is.Not.Empty, "The git metadata is missing.");
        return files.Where(file => extensions.Contains(Path.GetExtension(file))).Select(file => Path.Combine(Repository.Root, file));
    }

    private static bool Exists(string directory, string link)
    {
        string[] parts = link.Split('#');
        string path = Path.Combine(directory, parts[0]);
        return Path.Exists(path) && (parts.Length == 1 || AnchorsOf(path).Contains(parts[1]));
    }

    private static IEnumerable<string> LinksOf(string page) => RelativeLink().Matches(ProseOf(page)).Select(link => link.Groups["target"].Value);

    // As GitHub derives them from headings.
    private static IEnumerable<string> AnchorsOf(string page) =>
        from anchor in HeadingOrId().Matches(ProseOf(page))
        select Punctuation().Replace(anchor.Groups["name"].Value, "").Replace(' ', '-').ToLowerInvariant();

    private static string ProseOf(string page) => CodeBlock().Replace(File.ReadAllText(page), "");

    [GeneratedRegex(@"\]\((?!\w+:)(?<target>[^)\s]+)\)")]
    private static partial Regex RelativeLink();

    [GeneratedRegex(@"(?<![\w/])docs/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex Citation();

    [GeneratedRegex("""^#+ (?<name>.+)|<a id="(?<name>[^"]+)">""", RegexOptions.Multiline)]
    private static partial Regex HeadingOrId();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    [GeneratedRegex("^ *```.*?^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
