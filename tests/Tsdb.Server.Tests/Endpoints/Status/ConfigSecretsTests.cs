using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Endpoints.Status;

public sealed class ConfigSecretsTests
{
    [Test]
    public async Task SecretsInUrls_AreNeitherShownNorLogged()
    {
        using var directory = new TemporaryDirectory();
        string host = $"127.0.0.1:{PeerProcess.FreePort()}";
        await File.WriteAllTextAsync(directory["p.yml"], $$$"""
            scrape_configs:
              - job_name: probe
                params: {module: [http_2xx], api_key: [hunter1]}
                proxy_url: http://{{{host}}}/?x=hunter2
                oauth2: {client_id: a, token_url: "http://{{{host}}}/t?x=hunter3", endpoint_params: {password: hunter4}}
                static_configs:
                  - targets: ["user:hunter5@{{{host}}}", "http://user:hunter6@{{{host}}}/"]
                    labels: {__param_token: hunter7, __param_target: "https://user:hunter8@example.invalid/?token=hunter9&page=2"}
                relabel_configs: [{target_label: __param_secret, replacement: hunter10}, {source_labels: [a], regex: "(.*):(.*)@(.*)", target_label: b}]
              - job_name: discovered
                http_sd_configs: [{url: "http://hunter11@{{{host}}}/sd?x=hunter12"}, {url: "http://{{{host}}}/sd?x=hunter13"}]
            alerting: {alertmanagers: [{static_configs: [{targets: ["user:hunter14@{{{host}}}"]}]}]}
            remote_write: [{url: "http://{{{host}}}/write?db=a&p=hunter15"}]
            """);
        using var log = new Testing.Logging.ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(log, ("Prometheus:Config", directory["p.yml"]));
        await Eventually.HoldsAsync(
            async () => (await server.GetAsync("/api/v1/targets")).Text.Contains("scrapeUrl", StringComparison.Ordinal)
                && Logged().Contains("/sd?x=", StringComparison.Ordinal),
            TimeSpan.FromMinutes(1),
            () => Logged());

        string[] paths = ["/api/v1/status/config", "/api/v1/targets", "/api/v1/alertmanagers", "/api/v1/status/flags", "/metrics"];
        string[] shown = [.. (await Task.WhenAll(paths.Select(server.GetAsync))).Select(response => response.Text), Logged()];
        Assert.That(shown, Has.None.Contains("hunter"));
        Assert.That(shown[0], Does.Contain("http_2xx").And.Contain("(.*):(.*)@(.*)").And.Contain($"{host}/write"));
        Assert.That(shown[1], Does.Contain("module=http_2xx").And.Contain("page=2"));

        string Logged() => string.Join('\n', log.Logger.Messages.Select(entry => entry.Message));
    }
}
