using System.Security.Cryptography;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>The server takes the place of a real Prometheus, with its command line.</summary>
public sealed class PrometheusDeploymentTests
{
    [Test]
    public async Task DataOfPrometheus_IsUntouched_AndAfterThePrintedImportTheSameFlagsWork()
    {
        Assume.That(PeerProcess.TryFind("prometheus", out string? path), "prometheus is not installed: run tests/get-clients.sh.");
        using var directory = new TemporaryDirectory();
        int port = PeerProcess.FreePort();
        await File.WriteAllTextAsync(directory["web.yml"], "");
        await File.WriteAllTextAsync(
            directory["p.yml"], $"scrape_configs: [{{job_name: self, scrape_interval: 200ms, static_configs: [{{targets: ['127.0.0.1:{port}']}}]}}]");
        string[] flags =
        [
            $"--config.file={directory["p.yml"]}", $"--storage.tsdb.path={directory["old data"]}/", $"--web.listen-address=127.0.0.1:{port}",
            "--storage.tsdb.retention.time=10d", "--web.enable-lifecycle", "--web.route-prefix=/", $"--web.config.file={directory["web.yml"]}",
            "--web.console.templates=consoles", "--enable-feature=extra-scrape-metrics", "--scrape.discovery-reload-interval=100ms",
        ];
        await using (PeerProcess prometheus = await PeerProcess.StartAsync(path!, port, "/-/ready", flags))
        {
            await prometheus.Client.UntilAsync("go_goroutines");
            await prometheus.TerminateAsync();
        }

        string[] before = Describe(directory["old data"]);
        (int exitCode, string output) = await ServerProcess.RunAsync([.. flags, "--cluster-init", "--cluster-listen", $"127.0.0.1:{PeerProcess.FreePort()}"]);
        Assert.That(exitCode, Is.EqualTo(1));
        string[] command = output.Split("  tsdb ")[1].Split('\'', '"').Select(word => word.Trim()).Where(word => word.Length > 0).ToArray();
        await DotnetCommand.RunAsync(directory.Path, [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. command]);
        Assert.That(Describe(directory["old data"]), Is.EqualTo(before));

        // Another job name keeps the imported series from satisfying the queries.
        await File.WriteAllTextAsync(directory["p.yml"], File.ReadAllText(directory["p.yml"]).Replace("self", "new", StringComparison.Ordinal));
        await using ServerProcess server = ServerProcess.LaunchUnder([], [.. flags, .. command[^2..], "--anonymous", "read"]);
        using var client = new HttpClient { BaseAddress = await server.ListeningAsync() };
        await client.UntilAsync("last_over_time(go_goroutines[1h])");
        foreach (string query in (string[])[
            "scrape_timeout_seconds", "abs(process_start_time_seconds - time()) < 600", "prometheus_tsdb_retention_limit_seconds == 864000",
            "prometheus_tsdb_compactions_failed_total == 0", "prometheus_tsdb_clean_start == 1", "prometheus_ready == 1",
            "increase(prometheus_engine_query_samples_total[1m]) > 0 and increase(process_cpu_seconds_total[1m]) > 0",
            "prometheus_tsdb_head_series_created_total > 100", "prometheus_target_interval_length_seconds{quantile='0.9'} > 0",
            "rate(prometheus_target_interval_length_seconds_sum[1m]) / rate(prometheus_target_interval_length_seconds_count[1m]) > 0",
            "sum without (type) (rate(prometheus_tsdb_head_samples_appended_total[1m])) > 1 and prometheus_ready"])
        {
            await client.UntilAsync($"({query}) and on (job) prometheus_build_info{{application='TsdbServer'}}");
        }

        foreach (string request in (string[])["GET /-/ready", "HEAD /-/ready", "GET /-/healthy", "HEAD /-/healthy", "POST /-/reload", "PUT /-/reload"])
        {
            Assert.That(await StatusAsync(client, request), Is.EqualTo(200), request);
        }

        Assert.That(await StatusAsync(client, "POST /api/v1/admin/tsdb/snapshot"), Is.EqualTo(401));
        client.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1");
        Assert.That(await StatusAsync(client, "POST /-/reload"), Is.EqualTo(401));
        await server.WaitForLogAsync("--web.console.templates is ignored");

        await server.KillAsync();
        await using ServerProcess restarted = await ServerProcess.StartAsync(command[^1], "--prometheus-config", directory["p.yml"]);
        Assert.That(await restarted.Client.GetStringAsync("/metrics"), Does.Match(@"prometheus_tsdb_clean_start\S* 0"));
    }

    private static async Task<int> StatusAsync(HttpClient client, string request)
    {
        using var message = new HttpRequestMessage(HttpMethod.Parse(request.Split(' ')[0]), request.Split(' ')[1]);
        using HttpResponseMessage response = await client.SendAsync(message);
        return (int)response.StatusCode;
    }

    private static string[] Describe(string directory) =>
    [
        .. from path in Directory.GetFileSystemEntries(directory, "*", SearchOption.AllDirectories).Append(directory).Order(StringComparer.Ordinal)
           select $"{path} {File.GetLastWriteTimeUtc(path):O} {(File.Exists(path) ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))) : "")}",
    ];
}
