using System.Buffers.Binary;
using System.Diagnostics;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Browser.Tests;

/// <summary>Dashboards over the fleet workload of the benchmarks: 200 hosts, 309,400 series and 37 M samples. Runs only with TSDB_LONG=1.</summary>
public sealed class FleetDashboardTests : WebPageTest
{
    private const int Rounds = 7;
    private const string Host = "instance=\"$host\", job=\"node\"";
    private const string Latency = "rate(prometheus_http_request_duration_seconds_bucket[5m])";

    // When all panels show their content, and that frame has been painted.
    private const string WatchPanels = """
        (function check() {
          const drawn = document.querySelectorAll('.panel :is(.plot, .stats, tbody tr:first-child)').length;
          if (drawn < 20) requestAnimationFrame(check);
          else scheduler.postTask(() => (window.panelsDrawnAt = performance.now()), { priority: 'user-blocking' });
        })();
        """;

    private static readonly (string Type, string Title, string? Unit, string Query)[] Panels =
    [
        ("stat", "Hosts", "number", "count(node_load1)"),
        ("stat", "CPU busy", "ratio", "1 - avg(rate(node_cpu_seconds_total{mode=\"idle\"}[5m]))"),
        ("stat", "Memory available", null, "sum(node_memory_MemAvailable_bytes)"),
        ("stat", "Latency, p99", null, $"histogram_quantile(0.99, sum by (le) ({Latency}))"),
        ("timeseries", "CPU busy by host", "percent", "100 - avg by (instance) (rate(node_cpu_seconds_total{mode=\"idle\"}[5m])) * 100"),
        ("timeseries", "CPU by zone and mode", null, "sum by (zone, mode) (rate(node_cpu_seconds_total[5m]))"),
        ("timeseries", "Most context switches", null, "topk(10, rate(node_context_switches_total[5m]))"),
        ("heatmap", "Latency", null, $"sum by (le) ({Latency})"),
        ("timeseries", "Latency by handler, p99", null, $"histogram_quantile(0.99, sum by (le, handler) ({Latency}))"),
        ("timeseries", "CPU by job", null, "sum by (job) (rate({__name__=~\"process_cpu_seconds_total\"}[5m]))"),
        ("timeseries", "Load by host", null, "node_load1 * on (instance) group_left (goversion) node_exporter_build_info"),
        ("timeseries", "Peak traffic by zone", null, "max_over_time(sum by (zone) (rate(node_network_receive_bytes_total[1m]))[10m:1m])"),
        ("table", "Busy cores by host", null, "sum by (instance) (rate(node_cpu_seconds_total{mode!=\"idle\"}[5m]))"),
        ("table", "Series by job", null, "count by (job) ({job!=\"\"})"),
        ("timeseries", "CPU of $host", "ratio",
            $"sum by (mode) (rate(node_cpu_seconds_total{{{Host}}}[$__rate_interval])) / scalar(count(count by (cpu) (node_cpu_seconds_total{{{Host}}})))"),
        ("timeseries", "Memory", "bytes", $"node_memory_MemTotal_bytes{{{Host}}} - node_memory_MemFree_bytes{{{Host}}} - node_memory_Cached_bytes{{{Host}}}"),
        ("timeseries", "Received", "bits-per-second", $"rate(node_network_receive_bytes_total{{{Host}}}[$__rate_interval]) * 8"),
        ("timeseries", "Written", null, $"irate(node_disk_written_bytes_total{{{Host}, device=~\"[a-z]+|nvme[0-9]+n[0-9]+\"}}[$__rate_interval])"),
        ("timeseries", "Load", null, $"node_load1{{{Host}}}"),
        ("timeseries", "File systems", "percent", $"100 - node_filesystem_avail_bytes{{{Host}}} * 100 / node_filesystem_size_bytes{{{Host}}}"),
    ];

    [Test]
    public async Task TwentyPanels_WithEmptyBrowserCache_AreDrawnAndAccessible()
    {
        if (!TestSize.IsLong)
        {
            throw new IgnoreException("Runs only with TSDB_LONG=1.");
        }

        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"]);
        long end = DateTimeOffset.UtcNow.ToUnixTimeSeconds() / 60 * 60;
        await LoadAsync(server, directory["bodies"], start: end - 1800);
        string UrlOf(string id, long until) => $"{server.Client.BaseAddress}?page=dashboards&tab={id}&range=30m&end={until}";

        var times = new List<double>();
        for (int round = 0; round < Rounds; round++)
        {
            // Each round has its own host and range. The delay leaves the CPUs to the page.
            await OpenAsync($"{UrlOf("fleet", end - (15 * (Rounds - round)))}&var-host=host-004{round}:9100", prepare: async page =>
            {
                await page.AddInitScriptAsync(WatchPanels);
                await Task.Delay(1500);
            });
            await Task.Delay(1500);
            await WaitUntilAsync("window.panelsDrawnAt > 0");
            times.Add(await Page.EvaluateAsync<double>("panelsDrawnAt"));
        }

        TestContext.Out.WriteLine($"navigation to 20 panels drawn, ms: first {times[0]:F0}, median {times.Order().ElementAt(Rounds / 2):F0}, " +
            $"all {string.Join(' ', times.Select(time => $"{time:F0}"))}");
        foreach ((string id, int count) in (ValueTuple<string, int>[])[("fleet", 20), ("built-in:node", 14)])
        {
            foreach (string variant in (string[])["light", "dark", "phone"])
            {
                await OpenAsync(
                    $"{UrlOf(id, end)}&var-instance=host-0001:9100&var-instance=host-0002:9100",
                    variant == "phone" ? Phone : new() { ColorScheme = variant == "dark" ? ColorScheme.Dark : ColorScheme.Light });
                await Expect(Page.Locator(".panel :is(.plot, .stats, tbody tr:first-child)")).ToHaveCountAsync(count);
                await CheckAppearanceAsync($"{variant}-{id.Split(':')[^1]}");
            }
        }

        await ClosePageAsync();
    }

    private static async Task LoadAsync(ServerProcess server, string file, long start)
    {
        string capture = Path.Combine(RepositoryPaths.Root, "bench", "side-by-side", "fleet-host.txt.gz");
        string loadgen = RepositoryPaths.ProgramOf("bench/Tsdb.LoadGenerator", "loadgen.dll");
        using var generator = Process.Start(
            "dotnet", [loadgen, "fleet", "--capture", capture, "--out", file, "--start", $"{start}", "--hosts", "200", "--scrapes", "120"]);
        await generator.WaitForExitAsync();
        Assert.That(generator.ExitCode, Is.Zero);
        await Parallel.ForEachAsync(ReadBodies(file), new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (body, stop) =>
        {
            using var content = new ByteArrayContent(body) { Headers = { { "Content-Type", "application/x-protobuf" }, { "Content-Encoding", "snappy" } } };
            using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/write", content, stop);
            response.EnsureSuccessStatusCode();
        });
        var dashboard = new
        {
            formatVersion = 1,
            title = "Fleet",
            variables = new[] { new { name = "host", label = "instance", match = "node_load1" } },
            panels = Panels.Select((panel, i) => new
            {
                type = panel.Type,
                title = panel.Title,
                unit = panel.Unit,
                width = i < 4 ? 6 : i is >= 10 and < 14 ? 12 : 8,
                height = i < 4 ? 3 : 8,
                queries = new[] { new { query = panel.Query } },
            }),
        };
        (await server.Client.PutAsync("/api/v1/dashboards/fleet", new StringContent(JsonSerializer.Serialize(dashboard)))).EnsureSuccessStatusCode();
    }

    // Each body follows its length and its sample count.
    private static IEnumerable<byte[]> ReadBodies(string path)
    {
        using FileStream file = File.OpenRead(path);
        for (byte[] header = new byte[8]; file.Position < file.Length;)
        {
            file.ReadExactly(header);
            byte[] body = new byte[BinaryPrimitives.ReadInt32LittleEndian(header)];
            file.ReadExactly(body);
            yield return body;
        }
    }
}
