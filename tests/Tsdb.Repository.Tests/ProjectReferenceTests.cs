using System.Xml.Linq;

namespace Tsdb.Repository.Tests;

/// <summary>Enforces the dependency order between projects.</summary>
public sealed class ProjectReferenceTests
{
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Tsdb.Model"] = [],
        ["Tsdb.Codecs"] = ["Tsdb.Model"],
        ["Tsdb.Storage"] = ["Tsdb.Codecs", "Tsdb.Model"],
        ["Tsdb.ObjectStorage"] = ["Tsdb.Model"],
        ["Tsdb.Query"] = ["Tsdb.Model"],
        ["Tsdb.Client"] = ["Tsdb.Model"],
        ["Tsdb.Ingest"] = ["Tsdb.Model"],
        ["Tsdb.Import"] = ["Tsdb.Ingest"],
        ["Tsdb.Tables"] = ["Tsdb.Query"],
        ["Tsdb.InfluxQL"] = ["Tsdb.Tables"],
        ["Tsdb.Sql"] = ["Tsdb.Tables"],
        ["Tsdb.Embedded"] =
            ["Tsdb.Sql", "Tsdb.InfluxQL", "Tsdb.Tables", "Tsdb.Query", "Tsdb.Storage", "Tsdb.Codecs", "Tsdb.Import", "Tsdb.Ingest", "Tsdb.Model"],
        ["Tsdb.Cluster"] = ["Tsdb.Embedded", "Tsdb.Storage", "Tsdb.Query", "Tsdb.Ingest", "Tsdb.Model"],
        ["Tsdb.Rules"] = ["Tsdb.Embedded"],
        ["Tsdb.Monitoring"] = ["Tsdb.Rules"],
        ["Tsdb.AspNetCore"] = ["Tsdb.Embedded"],
        ["Tsdb.Server"] = ["Tsdb.AspNetCore", "Tsdb.Monitoring", "Tsdb.ObjectStorage", "Tsdb.Cluster", "Tsdb.Embedded"],
        ["Tsdb.Aspire.Hosting"] = [],
        ["Tsdb.Tool"] = ["Tsdb.Monitoring", "Tsdb.ObjectStorage", "Tsdb.Embedded", "Tsdb.Storage"],
    };

    private static IEnumerable<string> CheckedProjects =>
        Repository.ProjectFiles.Where(file => Allowed.ContainsKey(Path.GetFileNameWithoutExtension(file)));

    [TestCaseSource(nameof(CheckedProjects))]
    public void Project_ReferencesOnlyAllowedProjects(string projectFile)
    {
        IEnumerable<string?> references = XDocument.Load(projectFile).Descendants("ProjectReference")
            .Select(reference => Path.GetFileNameWithoutExtension(((string)reference.Attribute("Include")!).Replace('\\', '/')));

        Assert.That(references.Except(Allowed[Path.GetFileNameWithoutExtension(projectFile)]), Is.Empty);
    }

    [TestCaseSource(nameof(CheckedProjects))]
    public void Project_CompilesOnlyItsOwnFiles(string projectFile) =>
        Assert.That(XDocument.Load(projectFile).Descendants("Compile").Select(item => (string?)item.Attribute("Include") ?? ""), Has.None.Contains(".."));

    [Test]
    public void EveryProjectUnderSrc_HasAnAllowList()
    {
        IEnumerable<string> names = Repository.ProjectFiles.Where(file => Repository.Relative(file).StartsWith("src/", StringComparison.Ordinal))
            .Select(file => Path.GetFileNameWithoutExtension(file));

        Assert.That(names.Except(Allowed.Keys), Is.Empty);
    }

    [Test]
    public void Libraries_ReferenceNoAspNet()
    {
        IEnumerable<string> offenders =
            from file in CheckedProjects
            where Path.GetFileNameWithoutExtension(file) is not ("Tsdb.AspNetCore" or "Tsdb.Server" or "Tsdb.Cluster")
            let text = File.ReadAllText(file)
            where text.Contains("Microsoft.AspNetCore", StringComparison.Ordinal) || text.Contains("Sdk.Web", StringComparison.Ordinal)
            select Repository.Relative(file);

        Assert.That(offenders, Is.Empty);
    }
}
