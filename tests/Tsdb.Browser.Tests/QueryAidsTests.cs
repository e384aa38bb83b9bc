using System.Text.Json;

namespace Tsdb.Browser.Tests;

/// <summary>Suggestions, macros and exemplars on the query page, and its table on a phone.</summary>
public sealed class QueryAidsTests : WebPageTest
{
    private const long MiddleSeconds = 1795516800; // of HalfHour

    [OneTimeSetUp]
    public static async Task WriteAsync()
    {
        await SampleServer.WriteAsync($"forecast rain=1,wind=2 {MiddleSeconds}000000000");

        // One point per minute, as OpenTelemetry SDKs send them.
        IEnumerable<string> points = Enumerable.Range(1, 31).Select(i => (Count: i, Time: $"\"{MiddleSeconds + ((i - 16) * 60)}000000000\"")).Select(at => $$"""
            {"timeUnixNano": {{at.Time}}, "count": {{at.Count * 60}}, "sum": {{at.Count * 20}},
             "explicitBounds": [0.1, 1], "bucketCounts": [{{at.Count * 30}}, {{at.Count * 30}}, 0],
             "exemplars": [{"timeUnixNano": {{at.Time}}, "asDouble": 0.8{{at.Count % 4}}, "traceId": "{{at.Count:d32}}", "spanId": "{{at.Count:d16}}"}]}
            """);
        var export = JsonElement.Parse($$"""
            {"resourceMetrics": [{"scopeMetrics": [{"metrics": [
              {"name": "checkout", "unit": "s", "histogram": {"aggregationTemporality": 2, "dataPoints": [{{string.Join(',', points)}}]} }]}]}]}
            """);
        (await SampleServer.Process.Client.PostAsJsonAsync("/v1/metrics", export)).EnsureSuccessStatusCode();
    }

    [Test]
    public async Task Query_FromMistakesToQuantile_IsGuidedAndShowsExemplars()
    {
        ExpectConsoleErrors("status of 400");
        await OpenAsync("?query=forecast" + HalfHour);
        await ExpectTextAsync("Did you mean forecast_rainforecast_wind?");
        await CheckAppearanceAsync("suggestions");

        await RunAsync("rate(forecast[$__rate_interval]) oops");
        await Expect(Page.Locator(".query-error")).ToHaveTextAsync("oops");
        await Expect(Page.Locator("main")).Not.ToContainTextAsync("Did you mean");

        await WriteAsync("histogram_quantile(0.9, rate(checkout_s");
        await Editor.PressAsync("Control+Space");
        await Expect(Suggestions).ToHaveTextAsync(["checkout_seconds_bucket"]);
        await RunAsync("histogram_quantile(0.9, rate(checkout_seconds[$__rate_interval]))");
        await ExpectTextAsync("Did you mean checkout_seconds_bucket?");
        await Page.Locator(".empty button").ClickAsync();
        await Expect(Rows).ToContainTextAsync("histogram_quantile(0.9, rate(checkout_seconds_bucket[$__rate_interval]))820 ms");
        await Expect(Page.Locator(".query-error, .cm-lintRange")).ToHaveCountAsync(0);

        await Expect(Button("Exemplars")).ToBeVisibleAsync();
        await HoverAsync(0.5f);
        await Expect(Tooltip).ToContainTextAsync($"trace_id={16:d32}");
        await CheckAppearanceAsync("exemplars");
        await Button("Exemplars").ClickAsync();
        await HoverAsync(0.5f);
        await Expect(Tooltip).Not.ToContainTextAsync("trace_id");

        await RunAsync("rate( checkout_seconds_count[$__range:$__interval] ) * ${__range_s}");
        await Expect(Rows).ToContainTextAsync("${__range_s}");
        await Button("Format").ClickAsync();
        await Expect(Editor).ToHaveTextAsync("rate(checkout_seconds_count[$__range:$__interval]) * ${__range_s}");
        await TimeRange.FillAsync("last 2 hours");
        await TimeRange.PressAsync("Enter");
        await Expect(TimeRange).ToHaveValueAsync("last 2h");
    }

    [Test]
    public async Task Table_OnPhone_ShowsWholeTime()
    {
        await OpenAsync("?query=node_cpu_seconds_total&end=2026-11-24T10:45:00Z&view=table", Phone);
        await Expect(Page.Locator(".table-head")).ToContainTextAsync("2026-11-24 10:44:59.399 UTC");
        await ExpectWholeTimeAsync(CpuQuery + "&view=table&steps=1", "Time (UTC)");
        await ExpectWholeTimeAsync("?query=SELECT mag FROM earthquake GROUP BY network LIMIT 2&db=tsdb&view=table", "time (UTC)");
    }

    private async Task ExpectWholeTimeAsync(string address, string title)
    {
        await NavigateAsync(address);
        await Expect(Page.Locator("th").First).ToHaveTextAsync(title);
        await Expect(Rows.First).ToBeVisibleAsync();
        await WaitUntilAsync("""
            (([time, ...others]) => time.scrollWidth <= time.clientWidth && time.getBoundingClientRect().right <= others.at(-1).getBoundingClientRect().left)
                ([...document.querySelector('tbody tr').children])
            """);
    }
}
