using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Status;

public sealed class EffectiveConfigTests
{
    [Test]
    public async Task EmptyFile_HasTheGlobalDefaults() =>
        Assert.That(await ShowAsync(""), Does.StartWith("global:\n  scrape_interval: 1m\n  scrape_timeout: 10s\n").And.Contain("  evaluation_interval: 1m\n"));

    [Test]
    public async Task Sections_HaveInheritedValuesAndDefaults_AndLoadAgain()
    {
        string shown = await ShowAsync("""
            global: {scrape_interval: 5s, sample_limit: 7, body_size_limit: 1KB, external_labels: {shard: "0${UNSET_VARIABLE}"}}
            scrape_configs: [{job_name: a, honor_labels: true}, {job_name: b, scrape_interval: 120s}]
            alerting: {alertmanagers: [{path_prefix: /am}]}
            remote_write: [{url: "http://127.0.0.1:1/", queue_config: {capacity: 5}}]
            """);

        string[] jobs = shown.Split("job_name: ");
        Assert.That(jobs[0], Does.Contain("shard: \"0\"\n").And.Contain("api_version: v2").And.Contain("path_prefix: /am"));
        Assert.That(jobs[1], Does.Contain("scrape_interval: 5s").And.Contain("sample_limit: 7").And.Contain("honor_labels: true").And.Contain(": /metrics"));
        Assert.That(jobs[2], Does.Contain("scrape_interval: 2m").And.Contain("scrape_timeout: 5s").And.Contain("capacity: 5\n").And.Contain("max_shards: 50"));
        Assert.That(await ShowAsync(shown), Is.EqualTo(shown));
    }

    private static async Task<string> ShowAsync(string config)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["p.yml"], config);
        await using RunningServer server = await RunningServer.StartAsync(("Prometheus:Config", directory["p.yml"]));
        return (await server.GetAsync("/api/v1/status/config")).Data.GetProperty("yaml").GetString()!.Split("Tsdb:\n")[0];
    }
}
