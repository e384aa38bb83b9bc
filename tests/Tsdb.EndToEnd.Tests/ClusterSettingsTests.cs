using System.Net.Http.Headers;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Cluster-wide settings, set with flags and changed with the CLI.</summary>
public sealed class ClusterSettingsTests
{
    private const string Retention = "storage-retention";

    [Test]
    public async Task Settings_FromFirstNodeOrSetLater_ApplyClusterWide()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        ServerProcess first = await cluster.StartAsync(1, "--storage-retention", "90d");
        ServerProcess second = await cluster.StartAsync(2, "--storage-retention", "30d", "--storage-memtable-age", "2h");
        Assert.That(await FlagAsync(second, Retention), Is.EqualTo("90d"));
        Assert.That(await FlagAsync(second, "storage-memtable-age"), Is.EqualTo("2h"));
        await second.WaitForLogAsync("Storage:Retention (--storage-retention) is 30d on this server, but the cluster-wide value 90d takes precedence");
        Assert.That(first.Output, Does.Not.Contain("takes precedence"));

        Assert.That(
            await SetAsync(second, "retention=60d", "max-labels=50", "promote-all-resource-attributes=true"),
            Does.Contain("60d").And.Contain("Write:MaxLabels"));
        await cluster.KillAsync(2);
        second = await cluster.StartAsync(2);
        Assert.That(await FlagAsync(second, Retention), Is.EqualTo("60d"));
        Assert.That(await FlagAsync(second, "write-max-labels"), Is.EqualTo("50"));
        Assert.That(await second.Client.GetStringAsync("/api/v1/status/runtimeinfo"), Does.Contain("\"storageRetention\":\"60d\""));

        await cluster.KillAsync(1);
        first = await cluster.StartAsync(1);
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        using var export = new StringContent(
            $$$"""
            {"resourceMetrics":[{"resource":{"attributes":[{"key":"rack","value":{"stringValue":"a"}}]},
            "scopeMetrics":[{"metrics":[{"name":"heat","gauge":{"dataPoints":[{"timeUnixNano":"{{{now}}}000000000","asDouble":21.5}]}}]}]}]}
            """,
            new MediaTypeHeaderValue("application/json"));
        (await first.Client.PostAsync("/v1/metrics", export)).EnsureSuccessStatusCode().Dispose();
        Assert.That(await first.Client.GetStringAsync("/api/v1/series?match[]=heat"), Does.Contain("\"rack\":\"a\""));

        Assert.That(() => SetAsync(first, "retention=soon"), Throws.Exception.With.Message.Contains("\"soon\""));
        Assert.That(() => SetAsync(first, "query-timeout=1s"), Throws.Exception.With.Message.Contains("(--query-timeout)"));
    }

    private static async Task<string> FlagAsync(ServerProcess server, string option)
    {
        using JsonDocument document = JsonDocument.Parse(await server.Client.GetStringAsync("/api/v1/status/flags"));
        return document.RootElement.GetProperty("data").GetProperty(option).GetString()!;
    }

    private static Task<string> SetAsync(ServerProcess server, params string[] settings)
    {
        string tool = RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");
        return DotnetCommand.RunAsync(Path.GetTempPath(), [tool, "cluster", "set", .. settings, "--server", $"{server.Client.BaseAddress}"]);
    }
}
