using Tsdb.AspNetCore.Dashboards;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Dashboards;

/// <summary>Imports published Grafana dashboards, which are not part of the repository.</summary>
public sealed class OriginalDashboardTests
{
    [TestCase("node-exporter-full", "Figures in legends were skipped")]
    [TestCase("aspnetcore", "Sparklines were skipped")]
    [TestCase("prometheus", "Sparklines were skipped")]
    [TestCase("simple-pi", "is shown as plain text")]
    [TestCase("raspberry-pi", "Sparklines were skipped")]
    public void Parse_KeepsEveryPanel_AndListsWhatIsNotDrawn(string name, string listed)
    {
        string path = Path.GetFullPath(Path.Combine(RepositoryPaths.Root, "..", "shared", "dashboards", $"{name}.json"));
        if (!File.Exists(path))
        {
            throw new IgnoreException($"The original dashboard {path} was not found.");
        }

        IReadOnlyList<string> skipped = DashboardDocument.Parse(File.ReadAllBytes(path)).Skipped;

        Assert.That(skipped, Has.Some.Contain(listed));
        Assert.That(skipped, Has.None.Match("^Panel .*(was skipped|is empty|shows all values)"));
    }
}
