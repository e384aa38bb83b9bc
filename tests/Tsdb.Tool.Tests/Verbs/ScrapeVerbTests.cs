using System.CommandLine;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ScrapeVerbTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Test]
    public async Task Check_ExampleOfTheReadme_IsValid()
    {
        (int exitCode, string output) = await RunAsync("check", Path.Combine(RepositoryPaths.Root, "tools", "monitoring", "example", "prometheus.yml"));

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(output, Does.Contain("valid; jobs: 1, rules: 1"));
    }

    [Test]
    public async Task Check_NamedFilesMissingOrInvalid_FailsUnlessSyntaxOnly()
    {
        await File.WriteAllTextAsync(_directory["targets.json"], "[{");
        string path = Write("{rule_files: [gone.yml], scrape_configs: [{job_name: j, bearer_token_file: token, file_sd_configs: [{files: [targets.json]}]}]}");

        (int exitCode, string output) = await RunAsync("check", path);

        Assert.That((exitCode, (await RunAsync("check", "--syntax-only", path)).ExitCode), Is.EqualTo((1, 0)));
        Assert.That(output, Does.Contain("gone.yml does not exist").And.Contain("token does not exist").And.Contain("targets.json"));
    }

    [TestCase("http://me:hunter2@a.invalid", "", "", "the target http://me:xxxxx@a.invalid of job j is invalid")]
    [TestCase("a.invalid", "\"__scrape_timeout__\": \"1h\"", "", "the scrape timeout is longer")]
    [TestCase("a.invalid", "", "{target_label: __address__, replacement: ''}", "the target has no address")]
    [TestCase("http://a.invalid", "", "{target_label: __address__, replacement: prober.invalid}", null)]
    [TestCase("http://a.invalid", "", "{source_labels: [__address__], regex: 'http.*', action: drop}", null)]
    public async Task Check_TargetOfAFile_MustBeValidAfterRelabeling(string address, string labels, string relabeling, string? error)
    {
        await File.WriteAllTextAsync(_directory["targets.json"], $"[{{\"targets\": [\"{address}\"], \"labels\": {{{labels}}}}}]");
        string path = Write($"scrape_configs: [{{job_name: j, file_sd_configs: [{{files: [targets.json]}}], relabel_configs: [{relabeling}]}}]");

        (int exitCode, string output) = await RunAsync("check", path);

        Assert.That(exitCode, Is.EqualTo(error is null ? 0 : 1), output);
        Assert.That(output, Does.Contain(error ?? "valid; jobs: 1").And.Not.Contain("hunter2"));
    }

    [Test]
    public async Task Check_AlertmanagerOfAFileIsAUrl_Fails()
    {
        await File.WriteAllTextAsync(_directory["targets.yml"], "[{targets: ['a.invalid:9093', 'http://b.invalid']}]");

        (int exitCode, string output) = await RunAsync("check", Write("alerting: {alertmanagers: [{file_sd_configs: [{files: [targets.yml]}]}]}"));

        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain("http://b.invalid of alertmanagers is invalid").And.Not.Contain("a.invalid"));
    }

    [TestCase("{job_name: shop}", true)]
    [TestCase("{job_name: other}", false)]
    [TestCase("{job_name: shop, metric_relabel_configs: [{source_labels: [le], regex: '(.+).0', target_label: le}]}", false)]
    [TestCase("", false)]
    public async Task Check_BoundOfPrometheus2_IsAWarningIfAJobScrapesIt(string job, bool expected)
    {
        await File.WriteAllTextAsync(_directory["r.yml"], """groups: [{name: g, rules: [{record: r, expr: 'b_bucket{job="shop",le="1"}'}]}]""");

        (int exitCode, string output) = await RunAsync("check", Write($"{{rule_files: [r.yml], scrape_configs: [{job}]}}"));

        Assert.That((exitCode, output.Contains("le=\"1.0\"", StringComparison.Ordinal)), Is.EqualTo((0, expected)), output);
    }

    [Test]
    public async Task Check_RenamedKey_NamesTheNewOne() => Assert.That(
        (await RunAsync("check", Write("scrape_configs: [{job_name: j, scrape_classic_histograms: true}]"))).Output,
        Does.Contain("renamed this key to always_scrape_classic_histograms"));

    [Test]
    public async Task Targets_KeptDroppedAndInvalid_ShowsEachStep()
    {
        string path = Write("""
            scrape_configs:
            - job_name: j
              static_configs: [{targets: [a.invalid, b.invalid, c.invalid/path]}]
              relabel_configs: [{target_label: env, replacement: prod}, {source_labels: [__address__], regex: b.*, action: drop}]
            """);

        (string text, string json) = ((await RunAsync("targets", path, "j")).Output, (await RunAsync("targets", "--json", path, "j")).Output);

        Assert.That(text, Does.Contain("scraped at http://a.invalid/metrics").And.Contain("1. replace: env=\"prod\"").And.Contain("2. drop: dropped"));
        Assert.That(
            JsonElement.Parse(json).EnumerateArray().Select(one => (one.GetProperty("labels").GetPropertyCount() > 0, one.TryGetProperty("error", out _))),
            Is.EqualTo([(true, false), (false, false), (false, true)]));
        Assert.That(await RunAsync("targets", path, "other"), Is.EqualTo((1, $"There is no job other. The jobs are: j.{Environment.NewLine}")));
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        await using var output = new StringWriter();
        int exitCode = await CommandTree.Create().Parse(["scrape", .. arguments]).InvokeAsync(new InvocationConfiguration { Output = output, Error = output });
        return (exitCode, output.ToString());
    }

    private string Write(string text)
    {
        File.WriteAllText(_directory["prometheus.yml"], text);
        return _directory["prometheus.yml"];
    }
}
