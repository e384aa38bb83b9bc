using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>
/// A real Prometheus (remote write 1.0 and 2.0) and a real vmagent (zstd) write to the server while the server is killed and Prometheus is restarted.
/// Afterwards the server must have every sample that Prometheus has. vmagent also writes to Prometheus, so that its samples can be compared.
/// </summary>
/// <remarks>The scrape interval is 1 s. The test takes about 30 s; set TSDB_PEERS_MINUTES for a longer run.</remarks>
public sealed class RemoteWritePeersTests
{
    private const int ShortScrapes = 8;
    private static readonly string[] Senders = ["v1", "v2"];

    private readonly TemporaryDirectory _directory = new();
    private readonly int _port = PeerProcess.FreePort();
    private readonly int _prometheusPort = PeerProcess.FreePort();

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Write_ServerKilledAndPrometheusRestarted_LosesNoSample()
    {
        ClientProgram.Require("prometheus", "vmagent");
        await WriteConfigurationsAsync();
        int vmagentPort = PeerProcess.FreePort();
        int scrapes = ScrapesPerPhase();
        double firstStart = Now();
        PeerProcess prometheus = await StartPrometheusAsync();
        ServerProcess server = await StartServerAsync();
        await using PeerProcess vmagent = await PeerProcess.StartAsync(
            ClientProgram.PathOf("vmagent"), vmagentPort, "/health",
            $"-promscrape.config={_directory["vmagent.yml"]}", $"-httpListenAddr=127.0.0.1:{vmagentPort}", $"-remoteWrite.tmpDataPath={_directory["vmagent"]}",
            $"-remoteWrite.url=http://127.0.0.1:{_port}/api/v1/write", $"-remoteWrite.url=http://127.0.0.1:{_prometheusPort}/api/v1/write",
            "-remoteWrite.queues=1", "-remoteWrite.flushInterval=1s");
        try
        {
            await ReceiveAsync(server, scrapes, firstStart);
            await server.KillAsync();
            await server.DisposeAsync();
            server = await StartServerAsync();
            await ReceiveAsync(server, 2 * scrapes, firstStart);
            await CompareSendersAsync(prometheus, server, firstStart);

            // Prometheus never sends the samples that it had not read from its WAL when it stopped, so each of its runs is compared by itself.
            await prometheus.TerminateAsync();
            await prometheus.DisposeAsync();
            double secondStart = Now();
            prometheus = await StartPrometheusAsync();
            await ReceiveAsync(server, scrapes, secondStart);

            await CompareSendersAsync(prometheus, server, secondStart);
            await CompareAsync(prometheus, server, "sender=\"vmagent\"", "sender=\"vmagent\",proto=\"\"", firstStart);
            using HttpResponseMessage metadata = await server.Client.GetAsync("/api/v1/metadata?metric=prometheus_http_requests_total");
            Assert.That(await metadata.Content.ReadAsStringAsync(), Does.Contain("\"type\":\"counter\""));
        }
        finally
        {
            await prometheus.DisposeAsync();
            await server.DisposeAsync();
        }
    }

    private static int ScrapesPerPhase() => Math.Max(ShortScrapes, TestSize.Of(quick: 0, full: 10, "TSDB_PEERS_MINUTES") * 60 / 3);

    private static double Now() => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    // Waits until the given number of scrapes has arrived from every sender.
    private static async Task ReceiveAsync(ServerProcess server, int scrapes, double start)
    {
        foreach (string selector in (string[])["proto=\"v1\",sender=\"\"", "proto=\"v2\",sender=\"\"", "proto=\"\",sender=\"vmagent\""])
        {
            await Eventually.HoldsAsync(
                async () =>
                {
                    double end = Now();
                    string query = $"sum(count_over_time(up{{{selector},job=\"prometheus\"}}{Range(start, end)}))";
                    return await server.QueryNumberAsync(query, end) >= scrapes;
                },
                Eventually.MaxWait + TimeSpan.FromSeconds(2 * scrapes),
                () => $"{scrapes} scrapes of {selector} did not arrive: {server.Output}");
        }
    }

    private static string Range(double start, double end) => $"[{Math.Max(1, (long)((end - start) * 1000))}ms]";

    private static async Task CompareSendersAsync(PeerProcess prometheus, ServerProcess server, double start)
    {
        foreach (string proto in Senders)
        {
            await CompareAsync(prometheus, server, "sender=\"\"", $"proto=\"{proto}\",sender=\"\"", start);
        }
    }

    // Polls until both databases have the same samples from the start until now, because scrapes and requests may still be in flight.
    private static async Task CompareAsync(PeerProcess prometheus, ServerProcess server, string prometheusMatchers, string serverMatchers, double start)
    {
        double end = Now();
        const string names = "__name__=~\"up|scrape_.+|go_.+|prometheus_(http|tsdb|remote)_.+\"";
        Dictionary<string, string> expected = [];
        Dictionary<string, string> actual = [];
        string? different = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                expected = Samples(await prometheus.QueryAsync($"{{{names},{prometheusMatchers}}}{Range(start, end)}", end));
                actual = Samples(await server.QueryAsync($"{{{names},{serverMatchers}}}{Range(start, end)}", end));
                different = expected.Keys.FirstOrDefault(series => !actual.TryGetValue(series, out string? samples) || samples != expected[series]);
                return different is null;
            },
            Eventually.MaxWait,
            () => $"{different}\nexpected {expected[different!]}\nactual   {actual.GetValueOrDefault(different!)}\n{prometheus.Output}");
        Assert.That(expected, Has.Count.GreaterThan(100), "Prometheus has its own samples");
        Assert.That(actual, Has.Count.EqualTo(expected.Count));
        int samples = expected.Values.Sum(series => series.Split(' ').Length);
        await TestContext.Out.WriteLineAsync($"{serverMatchers}: {expected.Count} series, {samples} samples, all equal");
    }

    // Returns the samples by series, without the "proto" label that identifies the protocol version.
    private static Dictionary<string, string> Samples(JsonElement matrix) => matrix.EnumerateArray().ToDictionary(
        series => string.Join(',', series.GetProperty("metric").EnumerateObject().Where(label => label.Name != "proto")
            .Select(label => $"{label.Name}={label.Value.GetString()}").Order(StringComparer.Ordinal)),
        series => string.Join(' ', series.GetProperty("values").EnumerateArray()
            .Select(sample => $"{sample[0].GetDouble().ToString("F3", CultureInfo.InvariantCulture)}:{sample[1].GetString()}")));

    private Task<ServerProcess> StartServerAsync() => ServerProcess.StartAsync(_directory["data"], "--listen", $"http://127.0.0.1:{_port}");

    private Task<PeerProcess> StartPrometheusAsync() => PeerProcess.StartAsync(
        ClientProgram.PathOf("prometheus"), _prometheusPort, "/-/ready",
        $"--config.file={_directory["prometheus.yml"]}", $"--storage.tsdb.path={_directory["prometheus"]}", $"--web.listen-address=127.0.0.1:{_prometheusPort}",
        "--web.enable-remote-write-receiver");

    private async Task WriteConfigurationsAsync()
    {
        string scrape = $$"""
            scrape_configs:
            - job_name: prometheus
              static_configs: [{ targets: ['127.0.0.1:{{_prometheusPort}}'] }]
            - job_name: tsdb
              static_configs: [{ targets: ['127.0.0.1:{{_port}}'] }]
            """;
        string url = $"http://127.0.0.1:{_port}/api/v1/write";
        await File.WriteAllTextAsync(_directory["prometheus.yml"], $$"""
            global: { scrape_interval: 1s, scrape_timeout: 1s }
            remote_write:
            - url: {{url}}
              metadata_config: { send_interval: 5s }
              queue_config: { batch_send_deadline: 1s }
              write_relabel_configs: [{ target_label: proto, replacement: v1 }]
            - url: {{url}}
              protobuf_message: io.prometheus.write.v2.Request
              queue_config: { batch_send_deadline: 1s }
              write_relabel_configs: [{ target_label: proto, replacement: v2 }]
            {{scrape}}
            """);
        await File.WriteAllTextAsync(_directory["vmagent.yml"], $$"""
            global: { scrape_interval: 1s, scrape_timeout: 1s, external_labels: { sender: vmagent } }
            {{scrape}}
            """);
    }
}
