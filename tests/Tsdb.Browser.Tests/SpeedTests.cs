using System.Text.Json;
using Tsdb.Testing.Samples;

namespace Tsdb.Browser.Tests;

/// <summary>Checks transfer size and rendering, and prints timings. Set TSDB_PAGE_ROUNDS to repeat each test (tests/reference/projects.md).</summary>
public sealed class SpeedTests : WebPageTest
{
    private static readonly int Rounds = TestSize.Of(quick: 1, full: 7, "TSDB_PAGE_ROUNDS");

    private readonly List<(string Name, double Value)> _measurements = [];

    [TearDown]
    public void PrintMeasurements()
    {
        foreach (IGrouping<string, double> metric in _measurements.GroupBy(metric => metric.Name, metric => metric.Value))
        {
            TestContext.Out.WriteLine($"{metric.Key}: median {metric.Order().ElementAt(metric.Count() / 2):F0}, min {metric.Min():F0}, max {metric.Max():F0}");
        }

        _measurements.Clear();
    }

    [Test]
    public async Task FirstLoad_EmptyCache_TransfersAtMost250Kilobytes()
    {
        for (int round = 0; round < Rounds; round++)
        {
            await OpenAsync(CpuQuery, prepare: _ => SettleAsync());
            await SettleAsync();
            await WaitUntilAsync("watched.drawnAt.length > 0");
            await Expect(Editor).ToBeVisibleAsync();
            await MeasureAsync("first render, ms", "watched.drawnAt[0]");
            double bytes = await MeasureAsync(
                "page size, bytes",
                "performance.getEntries().filter(entry => !entry.name.includes('/api/')).reduce((sum, entry) => sum + (entry.encodedBodySize ?? 0), 0)");
            Assert.That(bytes, Is.InRange(100_000, 250_000));
        }
    }

    [Test]
    public async Task Graph_500SeriesWith1000Points_RendersAllAndZooms()
    {
        await WriteRandomWalksAsync();
        for (int round = 0; round < Rounds; round++)
        {
            await OpenAsync("?query=1&range=999s&step=1s&end=2026-11-24T10:55:00Z");
            await Expect(Plot).ToBeVisibleAsync();
            await WriteAsync("walk ");
            await DrawAsync(1, () => Button("Run").ClickAsync());
            await MeasureAsync("Run click to render, ms", "watched.drawnAt[0] - watched.inputAt");
            await MeasureAsync(
                "last response byte to render, ms",
                "watched.drawnAt[0] - performance.getEntries().findLast(entry => entry.name.endsWith('v1/chart')).responseEnd");
            await MeasureAsync("longest task while rendering, ms (0 if under 50)", "watched.longestTask");
            await Expect(Status).ToContainTextAsync("500 k samples read");
            await Expect(Plot).ToHaveAccessibleNameAsync(new System.Text.RegularExpressions.Regex("^Graph of 500 series"));

            await DrawAsync(2, () => DragAsync(1 / 3f, 2 / 3f));
            await MeasureAsync("zoom preview, ms", "watched.drawnAt[0] - watched.inputAt");
            await MeasureAsync("zoom with new data, ms", "watched.drawnAt[1] - watched.inputAt");
            await MeasureAsync("longest task while zooming, ms (0 if under 50)", "watched.longestTask");
            await WaitUntilAsync("isPainted('--series-other') && isPainted('--series-0')");
        }
    }

    /// <summary>When benchmarking, leaves the CPUs to the page: waits for browser startup to finish, and delays polling by the test.</summary>
    private static Task SettleAsync() => Task.Delay(Rounds > 1 ? 1500 : 0);

    private static async Task WriteRandomWalksAsync()
    {
        var random = new Random(1);
        long[] timestamps = [.. Enumerable.Range(0, 1000).Select(i => (1795516701L + i) * 1000)];
        IEnumerable<string> lines = Enumerable.Range(0, 500).Select(host =>
        {
            double level = 50 + (100 * random.NextDouble());
            IEnumerable<double> values = timestamps.Select(_ => Math.Round(level += (2 * random.NextDouble()) - 1, 3));
            return JsonSerializer.Serialize(new { metric = new { __name__ = "walk", host = $"host{host}" }, values, timestamps });
        });
        (await SampleServer.Process.Client.PostAsync("/api/v1/import", new StringContent(string.Join('\n', lines)))).EnsureSuccessStatusCode();
    }

    private async Task DrawAsync(int renderCount, Func<Task> input)
    {
        await SettleAsync();
        await Page.EvaluateAsync("Object.assign(watched, { drawnAt: [], longestTask: 0 })");
        await Page.RunAndWaitForResponseAsync(input, ChartQueries);
        await SettleAsync();
        await WaitUntilAsync($"watched.drawnAt.length >= {renderCount}");
    }

    private async Task<double> MeasureAsync(string name, string expression)
    {
        _measurements.Add((name, await Page.EvaluateAsync<double>(expression)));
        return _measurements[^1].Value;
    }
}
