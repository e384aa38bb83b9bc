using System.Diagnostics;
using System.Globalization;
using System.Text;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Tiering;

/// <summary>Measures queries over a storage tier, beside a server that has the same blocks on its disk.</summary>
[NonParallelizable]
[Category(DrawnMachines.Off)]
public sealed class TierFigureTests
{
    private const long Start = History.StartSeconds;

    // Hosts have ten fields each. So have pods, which are replaced after some hours, and whose timestamps have jitter.
    [TestCase("hosts", 500, 8, 60, 0, 0.06)]
    [TestCase("pods", 2000, 1, 30, 96, 0.06)]
    [TestCase("short-lived pods", 750, 1, 30, 10, 0.11)]
    [TestCase("year", 20, 368, 120, 0, 0.06)]
    public async Task Measure(string shape, int hosts, int days, int stepSeconds, int podHours, double maxLocalShare)
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        await using SeaweedProcess store = await History.StartStoreAsync();
        await using ServerProcess local = await ServerProcess.StartAsync(directory["local"]);
        long blocks;
        await using (ServerProcess loaded = await ServerProcess.StartAsync(directory["tiered"], store.Flags()))
        {
            await LoadAsync([local, loaded], podHours, hosts, days * History.DaySeconds / stepSeconds, stepSeconds);
            await local.SendAsync("POST /api/v1/admin/tsdb/compact");
            await loaded.SyncAsync();
            blocks = await loaded.TierAsync("tieredBlocks");
            Assert.That(await loaded.TierAsync("pendingBlocks"), Is.Zero);
            await loaded.TerminateAsync();
            await loaded.WaitForExitAsync();
        }

        double share = SizeOf(directory["tiered/blocks"]) / SizeOf(directory["local/blocks"]);
        Report($"{blocks} blocks of {SizeOf(directory["local/blocks"]) / 1e6:F1} MB, of which {share:F3} stays local");
        Assert.That(share, Is.LessThanOrEqualTo(maxLocalShare));

        using var proxy = new DelayingProxy(store.Port, 50.Milliseconds());
        string[] flags = [.. store.Flags().Select(flag => flag == store.Endpoint ? proxy.Endpoint : flag), "--storage-tier-cache-bytes", "1GiB"];
        foreach ((string selector, int limit) in ((string, int)[])[("cpu_f3{host=\"h7-0\"}", 2), ("cpu_f3", 3)])
        {
            await using ServerProcess tiered = await ServerProcess.StartAsync(directory["tiered"], flags);
            string range = $"start={Start}&end={Start + (days * History.DaySeconds)}";
            string query = $"GET /api/v1/query_range?query=sum(avg_over_time({selector}[{days}h]))&step={days}h&{range}&nocache=1";
            await tiered.SendAsync($"GET /api/v1/series?match[]={selector}&{range}");
            await tiered.SendAsync($"GET /api/v1/labels?{range}");
            Assert.That(proxy.TakeCount(), Is.Zero);

            double coldMs = await TimeAsync(tiered, query);
            int requests = proxy.TakeCount();
            Assert.That(await tiered.SendAsync(query), Is.EqualTo(await local.SendAsync(query)));
            var times = new List<(double Tiered, double Local)>();
            for (int round = 0; round < 1001; round++)
            {
                times.Add((await TimeAsync(tiered, query), await TimeAsync(local, query)));
            }

            (double warmMs, double localMs) = (Median(times.Select(time => time.Tiered)), Median(times.Select(time => time.Local)));
            Report($"{selector}: cold {coldMs:F0} ms and {requests} requests; warm {warmMs:F2} ms, local {localMs:F2} ms ({warmMs / localMs:F2})");
            Assert.That(requests, Is.InRange(1, limit * blocks));
            Assert.That(proxy.TakeCount(), Is.Zero);
        }

        static double Median(IEnumerable<double> times) => times.TakeLast(201).Order().ElementAt(100);

        void Report(string figures) => TestContext.Out.WriteLine($"{shape}: {figures}");
    }

    private static double SizeOf(string directory) => new DirectoryInfo(directory).GetFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);

    private static async Task<double> TimeAsync(ServerProcess server, string request)
    {
        long started = Stopwatch.GetTimestamp();
        await server.SendAsync(request);
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }

    // Each value is a random walk between 0 and 100, as in TSBS.
    private static async Task LoadAsync(ServerProcess[] servers, int podHours, int hosts, long steps, int stepSeconds)
    {
        var (random, lines) = (new Random(1), new StringBuilder());
        int[] values = [.. Enumerable.Range(0, hosts * 10).Select(_ => random.Next(101))];
        for (long step = 0; step < steps; step++)
        {
            for (int host = 0; host < hosts; host++)
            {
                long generation = podHours > 0 ? ((step * stepSeconds / 3600) + (host % podHours)) / podHours : 0;
                lines.Append(CultureInfo.InvariantCulture, $"cpu,host=h{host}-{generation},rack=r{host % 20},service=s{host % 7} ");
                for (int field = 0; field < 10; field++)
                {
                    ref int value = ref values[(host * 10) + field];
                    lines.Append(CultureInfo.InvariantCulture, $"f{field}={value = Math.Clamp(value + random.Next(-2, 3), 0, 100)}{(field < 9 ? ',' : ' ')}");
                }

                lines.Append((((Start + (step * stepSeconds)) * 1000) + (podHours > 0 ? random.Next(20) : 0)) * 1_000_000).Append('\n');
            }

            if (lines.Length > 4 << 20 || step == steps - 1)
            {
                string body = lines.ToString();
                Assert.That(await Task.WhenAll(servers.Select(server => server.WriteAsync(body))), Has.All.EqualTo(204));
                lines.Clear();
            }
        }
    }
}
