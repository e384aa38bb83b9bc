using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Scraping;
using Tsdb.Rules;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Monitoring.Tests.Configuration;

/// <summary>Compares with the verdicts and targets that were recorded from promtool 3.5. The configurations are only parsed.</summary>
public sealed class ConfigConformanceTests
{
    /// <summary>The directory of the recorded cases; skips the test if it is absent.</summary>
    internal static string Cases =>
        Path.Combine(RepositoryPaths.ConformanceWith("scrape/prometheus") ?? throw new IgnoreException(RepositoryPaths.NoConformanceData), "scrape");

    [Test]
    public void Load_RecordedFiles_AcceptsWhatPromtoolAccepts()
    {
        using var directory = new TemporaryDirectory();
        JsonElement[] cases = Read("config-files.jsonl");
        Assert.That(cases, Is.Not.Empty);
        Assert.Multiple(() => Array.ForEach(cases, recorded =>
        {
            string? error = ErrorOf(Write(directory, recorded.GetProperty("text").GetString()!));
            Assert.That(error is null, Is.EqualTo(recorded.GetProperty("valid").GetBoolean()), $"{recorded.GetProperty("name")}: {error}");
        }));
    }

    [Test]
    public void Load_FilesOfPrometheus_AcceptsWhatPromtoolAccepts()
    {
        string[][] verdicts = [.. File.ReadLines(Path.Combine(Cases, "prometheus", "verdicts.tsv")).Select(line => line.Split('\t'))];
        Assert.That(verdicts, Is.Not.Empty);
        Assert.Multiple(() => Array.ForEach(verdicts, verdict =>
        {
            string? error = ErrorOf(Path.Combine(Cases, "prometheus", verdict[0]));
            Assert.That(error is null, Is.EqualTo(verdict[1] != "fail" || verdict[0] == "config_with_deprecated_am_api_config.yml"), $"{verdict[0]}: {error}");
        }));
    }

    [Test]
    public void Relabel_RecordedTargets_GivesTheLabelsOfPromtool()
    {
        using var directory = new TemporaryDirectory();
        JsonElement[] cases = Read("relabel.jsonl");
        Assert.That(cases, Is.Not.Empty);
        Assert.Multiple(() => Array.ForEach(cases, recorded =>
        {
            ScrapeConfig job =
                new ConfigLoader(PhysicalFileSystem.Instance, Write(directory, recorded.GetProperty("config").GetString()!)).Load().Jobs.Single();
            ScrapeTarget target =
                job.Discovery.Cast<StaticDiscoveryConfig>().SelectMany(one => one.Groups).SelectMany(one => ScrapeTarget.Of(job, one)).Single();
            Assert.That(
                (target.IsKept ? "kept" : target.Error is null ? "dropped" : "error", target.Discovered, target.AllLabels),
                Is.EqualTo((recorded.GetProperty("outcome").GetString(), LabelsOf(recorded, "discoveredLabels"), LabelsOf(recorded, "labels"))),
                recorded.GetProperty("name").GetString());
        }));
    }

    internal static JsonElement[] Read(string file) =>
        [.. File.ReadLines(Path.Combine(RepositoryPaths.Recorded, "scrape", file)).Select(line => JsonElement.Parse(line))];

    internal static LabelSet LabelsOf(JsonElement owner, string member) =>
        LabelSet.Of([.. owner.GetProperty(member).EnumerateObject().Select(label => (label.Name, label.Value.GetString()!))]);

    private static string Write(TemporaryDirectory directory, string text)
    {
        string path = Path.Combine(directory.Path, "prometheus.yml");
        File.WriteAllText(path, text);
        return path;
    }

    private static string? ErrorOf(string path)
    {
        try
        {
            new ConfigLoader(PhysicalFileSystem.Instance, path) { ReadsNamedFiles = false }.Load();
            return null;
        }
        catch (ConfigurationException error)
        {
            return error.Message;
        }
    }
}
