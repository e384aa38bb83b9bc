using System.Diagnostics;
using System.Text.Json;
using Tsdb.EndToEnd.Tests.Network;
using Tsdb.Testing.Files;
using Tsdb.Testing.Forwarding;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Forwarding;

/// <summary>Measures the figures of docs/operating/forwarding.md with server processes.</summary>
public sealed class ForwardingFigureTests
{
    private const int Hours = 48;
    private const long HourNs = Site.RoundsPerHour * Site.IntervalNs;

    [Test]
    public async Task Forward_TwoDaysOfBacklog_CostsLittleAndCatchesUpQuickly()
    {
        LongForm.Require();
        const long values = (long)Hours * Site.RoundsPerHour * Site.Devices * Site.Fields;
        using var directory = new TemporaryDirectory();
        (int port, long startNs) = (PeerProcess.FreePort(), Site.NowNs - (Hours * HourNs));
        await using ServerProcess plain = await ServerProcess.StartAsync(directory["plain"]);
        await using ServerProcess source = await ServerProcess.StartAsync(directory["source"], Site.Flags($"http://127.0.0.1:{port}"));
        (var random, long moreBytes) = (new Random(1), 0L);
        for (int part = 0; part < Hours * 6; part++)
        {
            string lines = Site.Rounds(startNs + (part * HourNs / 6), Site.RoundsPerHour / 6, random);
            await Task.WhenAll(Site.WriteAsync(plain, lines), Site.WriteAsync(source, lines), Task.Delay(100));
            moreBytes = Math.Max(moreBytes, SizeOf(directory["source"]) - SizeOf(directory["plain"]));
        }

        long moreMemory = source.PeakMemoryBytes - plain.PeakMemoryBytes;
        await using ServerProcess target = await ServerProcess.StartAsync(directory["target"], "--listen", $"http://127.0.0.1:{port}");
        TimeSpan cpu = CpuOf(source);
        await Site.UntilAsync(source, status => status.TryGetProperty("lastSuccess", out _));
        var sinceSuccess = Stopwatch.StartNew();
        double newestSeconds = (startNs + (Hours * HourNs) - Site.IntervalNs) / 1e9;
        await Eventually.HoldsAsync(
            async () => await target.QueryNumberAsync("count(count_over_time(machine_cycles[5s]))", newestSeconds) == Site.Devices,
            Eventually.MaxWait,
            () => source.Output);
        TimeSpan current = sinceSuccess.Elapsed;
        await Site.UntilSentAsync(source);
        cpu = CpuOf(source) - cpu;
        (long sent, long bytes) = await SentAsync(source);
        for (int round = 0; round < 10; round++)
        {
            await Site.WriteAsync(source, Site.Rounds(Site.NowNs + (round * Site.IntervalNs), 1, random));
            await Site.UntilSentAsync(source);
        }

        (long allSent, long allBytes) = await SentAsync(source);
        double liveBytes = (double)(allBytes - bytes) / (allSent - sent);
        await TestContext.Out.WriteLineAsync(
            $"In the outage: {moreBytes / 1048576.0:F1} MiB more disk, {moreMemory / 1048576.0:F1} MiB more memory. Current values after "
            + $"{current.TotalSeconds:F2} s. Catching up: {(double)sent / values:F3} times the values, {sent / cpu.TotalSeconds:F0} per CPU second, "
            + $"{(double)bytes / sent:F2} bytes each. Live: {liveBytes:F2} bytes each.");
        Assert.That((double)sent / values, Is.InRange(1, 1.2));
        Assert.That(Math.Max(liveBytes, (double)bytes / sent), Is.AtMost(4.5));
        Assert.That(moreBytes, Is.AtMost(80 << 20));
        Assert.That(current, Is.AtMost(TimeSpan.FromSeconds(5)));
    }

    [Test]
    public async Task Forward_At64KbitWithACutEvery30Seconds_ShrinksTheBacklog()
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        var random = new Random(1);
        await using ServerProcess target = await ServerProcess.StartAsync(directory["target"]);
        using var link = new SlowLink(target.Client.BaseAddress!.Port, 64_000, TimeSpan.FromMilliseconds(150));
        await using ServerProcess source = await ServerProcess.StartAsync(directory["source"], Site.Flags($"http://{link.Address}"));
        await Site.WriteAsync(source, Site.Rounds(Site.NowNs - HourNs, Site.RoundsPerHour, random));

        var clock = Stopwatch.StartNew();
        for (int second = 1; (await Site.StatusAsync(source)).TryGetProperty("oldestUnsentWrite", out _); second++)
        {
            Assert.That(clock.Elapsed, Is.LessThan(Eventually.MaxWait), source.Output);
            await (second % 10 == 0 ? Site.WriteAsync(source, Site.Rounds(Site.NowNs, 1, random)) : Task.CompletedTask);
            await Task.Delay(1000);
            if (second % 30 == 0)
            {
                link.Cut();
            }
        }

        await TestContext.Out.WriteLineAsync($"An hour of backlog took {clock.Elapsed.TotalSeconds:F0} s, and {link.ForwardedBytes} bytes on the link.");
        await Exports.AssertEqualAsync(source, target, atLeast: Site.RoundsPerHour * Site.Devices);
    }

    private static async Task<(long Values, long Bytes)> SentAsync(ServerProcess source)
    {
        JsonElement status = await Site.StatusAsync(source);
        return (status.GetProperty("sentValues").GetInt64(), status.GetProperty("sentBytes").GetInt64());
    }

    private static TimeSpan CpuOf(ServerProcess server)
    {
        using var process = Process.GetProcessById(server.Id);
        return process.TotalProcessorTime;
    }

    private static long SizeOf(string directory) =>
        new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories).Where(file => file.Exists).Sum(file => file.Length);
}
