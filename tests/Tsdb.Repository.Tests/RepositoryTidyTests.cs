using System.Text.RegularExpressions;

namespace Tsdb.Repository.Tests;

/// <summary>Repository conventions that the compiler cannot check.</summary>
public sealed partial class RepositoryTidyTests
{
    private const int MaxLines = 400;
    private const int MaxColumns = 160; // max_line_length in .editorconfig, which the build does not enforce

    private static readonly string[] TopLevel =
    [
        "src", "tests", "bench", "tools", "data-samples", "docs", ".ci", "TsdbServer.sln", "global.json", "README.md", "CHANGELOG.md", "LICENSE",
        "Directory.Build.props", "Directory.Packages.props", "BannedSymbols.txt", ".editorconfig", ".gitattributes", ".gitignore", ".github",
    ];

    [Test]
    public void TopLevel_ContainsOnlyExpectedEntries()
    {
        Assert.That(TopLevel.Where(name => !Path.Exists(Path.Combine(Repository.Root, name))), Is.Empty, "missing");

        // Check only tracked files: local runs and builds may leave others behind.
        Assert.That(Repository.TrackedFiles.Select(path => path.Split('/')[0]).Distinct().Except(TopLevel), Is.Empty, "added");
    }

    [Test]
    public void SourceFiles_AreAtMost400LinesWithoutTheirDocumentation()
    {
        IEnumerable<string> tooLong =
            from file in Repository.SourceFiles
            let lines = File.ReadLines(file).Count(line => !line.TrimStart().StartsWith("///", StringComparison.Ordinal))
            where lines > MaxLines
            select $"{Repository.Relative(file)}: {lines} lines";

        Assert.That(tooLong, Is.Empty);
    }

    [Test]
    public void SourceLines_AreAtMost160ColumnsWide()
    {
        IEnumerable<string> tooWide =
            from file in Repository.SourceFiles
            from line in File.ReadLines(file).Index()
            where line.Item.Length > MaxColumns
            select $"{Repository.Relative(file)}, line {line.Index + 1}: {line.Item.Length} columns";

        Assert.That(tooWide, Is.Empty);
    }

    [Test]
    public void SourceFiles_ContainNoBannedWords()
    {
        IEnumerable<string> found =
            from file in Repository.SourceFiles
            where Path.GetFileName(file) != "RepositoryTidyTests.cs"
            from match in BannedWords().Matches(File.ReadAllText(file))
            select $"{Repository.Relative(file)}: {match.Value}";

        Assert.That(found, Is.Empty);
    }

    [Test]
    public void SourceFiles_AreNamedAfterADeclaredType()
    {
        IEnumerable<string> misnamed =
            from file in Repository.SourceFiles
            let name = Path.GetFileNameWithoutExtension(file)
            where name is not ("Program" or "AssemblyInfo" or "GlobalUsings" or "AssemblySetup")
            where !Regex.IsMatch(File.ReadAllText(file), $@"\b(class|struct|interface|enum|record|delegate [\w<>\[\]]+) {Regex.Escape(name)}\b")
            select Repository.Relative(file);

        Assert.That(misnamed, Is.Empty);
    }

    [Test]
    public void ProductionCode_HasNoWarningSuppressionWithoutReason()
    {
        IEnumerable<string> bare =
            from file in Repository.SourceFiles
            from line in File.ReadLines(file)
            where line.Contains("#pragma warning disable", StringComparison.Ordinal) && !line.Contains("//", StringComparison.Ordinal)
            select $"{Repository.Relative(file)}: {line.Trim()}";

        Assert.That(bare, Is.Empty);
    }

    [Test]
    public void LongForm_SetsEveryVariableThatGatesATest()
    {
        string script = File.ReadAllText(Path.Combine(Repository.Root, "tests", "long.sh"));
        string[] gates = [.. Repository.SourceFiles.SelectMany(file => SkipVariable().Matches(File.ReadAllText(file))).Select(match => match.Groups[1].Value)];

        Assert.That(gates, Does.Contain("TSDB_LONG"));
        Assert.That(gates.Except(["TSDB_PEERS_DIR", "TSDB_CHROMIUM"]).Where(name => !script.Contains($" {name}=", StringComparison.Ordinal)), Is.Empty);
    }

    [Test]
    public void LongForm_HasAPartForTheRestOfEachProject()
    {
        string tests = Path.Combine(Repository.Root, "tests");
        IEnumerable<string> covered = File.ReadLines(Path.Combine(tests, "long-parts.txt"))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Where(part => part[2] == ".").Select(part => $"Tsdb.{part[1]}.Tests");

        Assert.That(covered, Is.EquivalentTo(Directory.GetDirectories(tests, "Tsdb.*.Tests").Select(Path.GetFileName)));
    }

    [GeneratedRegex(@"new IgnoreException\(.*?(TSDB_\w+)")]
    private static partial Regex SkipVariable();

    [GeneratedRegex(@"\b(TODO|FIXME|HACK|XXX|NotImplementedException|Thread\.Sleep|async void)\b|#region|\[Ignore|Assert\.(Ignore|Inconclusive|Pass)\b")]
    private static partial Regex BannedWords();
}
