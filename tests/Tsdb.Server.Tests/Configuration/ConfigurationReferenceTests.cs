using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Configuration;

/// <summary>The tables of docs/configuration.md and the output of <c>--help</c> are both generated from <see cref="Settings"/>.</summary>
public sealed class ConfigurationReferenceTests
{
    private const string RecordCommand = $"dotnet test tests/Tsdb.Server.Tests --filter Name={nameof(RecordReference)}";
    private const string Marker = "<!-- The rest of this page is generated";
    private const int MaxHelpColumns = 140;

    private static readonly string PagePath = Path.Combine(RepositoryPaths.Root, "docs", "configuration.md");

    [Test]
    public void Page_Committed_MatchesTheSettings() =>
        Assert.That(File.ReadAllLines(PagePath), Is.EqualTo(Generate()), $"docs/configuration.md is out of date. Regenerate it: {RecordCommand}");

    [Test]
    [Explicit("rewrites docs/configuration.md")]
    public void RecordReference() => File.WriteAllText(PagePath, string.Join('\n', Generate()) + "\n");

    [Test]
    public void Help_EverySetting_HasOneLineUnderItsHeading()
    {
        string[] lines = HelpText.Format("tsdb-server").Split(Environment.NewLine);
        using (Assert.EnterMultipleScope())
        {
            foreach ((string title, IReadOnlyList<Setting> members) in Settings.Groups)
            {
                IEnumerable<string> section = lines.SkipWhile(line => line != $"{title}:").Skip(1).TakeWhile(line => line.Length > 0);
                Assert.That(section.Select(line => line.TrimStart().Split(' ')[0]), Is.EqualTo(members.Select(setting => setting.Option)), title);
            }

            Assert.That(lines.Where(line => line.Length > MaxHelpColumns), Is.Empty, "Shorten the first sentence of the description.");
        }
    }

    // The text above the marker is written by hand.
    private static string[] Generate() =>
    [
        .. File.ReadLines(PagePath).TakeWhile(line => !line.StartsWith(Marker, StringComparison.Ordinal)),
        $"{Marker} from src/Tsdb.Server/Configuration. Regenerate it with:",
        $"     {RecordCommand} -->",
        .. Settings.Groups.SelectMany(group => Table(group.Title, group.Members)),
    ];

    private static string[] Table(string title, IReadOnlyList<Setting> settings) =>
        ["", $"### {title}", "", "| Key | Flag | Values | Default | Description |", "| --- | --- | --- | --- | --- |", .. settings.Select(Row)];

    private static string Row(Setting setting)
    {
        string key = SharedSettings.All.Contains(setting) ? $"`{setting.Key}` †" : $"`{setting.Key}`";
        string values = setting.Range.Replace("*", "\\*", StringComparison.Ordinal);
        string byDefault = setting.DefaultRule ?? (setting.DefaultText.Length == 0 ? "empty" : $"`{setting.DefaultText}`");
        return $"| {key} | `{setting.Option}` | {values} | {byDefault} | {setting.Description}{(setting.IsRepeatable ? " Repeatable." : "")} |";
    }
}
