using System.Net.Http.Headers;
using System.Text.RegularExpressions;

namespace Tsdb.Browser.Tests;

public sealed class QueryPageTests : WebPageTest
{
    [Test]
    public async Task MultipleQueries_AddedDisabledAndRecalled_ShareOneGraph()
    {
        await OpenAsync(CpuQuery);
        await Button("Add query").ClickAsync();
        await Expect(Page.Locator(".cm-content")).ToHaveCountAsync(2);
        await RunAsync("max by(job)(node_memory_MemAvailable_bytes)");
        await Expect(Status).ToContainTextAsync("17 series");
        await Button("A").ClickAsync();
        await WaitUntilAsync("watched.texts.some(text => text.endsWith('GiB'))");

        await Button("Remove query A").ClickAsync();
        await Button("Format").ClickAsync();
        await Expect(Editor).ToHaveTextAsync("max by (job) (node_memory_MemAvailable_bytes)");
        await Page.ReloadAsync();
        await Editor.PressAsync("ControlOrMeta+ArrowUp");
        await Expect(Editor).ToHaveTextAsync("rate(node_cpu_seconds_total[1m])");
    }

    [Test]
    public async Task InfluxQL_IsDrawnAndListed_AndDeletesOnlyWhenConfirmed()
    {
        ExpectConsoleErrors("status of 400");
        await OpenAsync("?query=SELECT max(mag), mean(mag) FROM earthquake WHERE $timeFilter GROUP BY time(3h)&db=tsdb&range=4d&end=2018-02-07T03:00:00Z");
        await Expect(Status).ToContainTextAsync("32 rows");
        await Expect(Rows).ToHaveCountAsync(2);
        await Expect(Field("Database")).ToHaveValueAsync("tsdb");
        await Expect(Page.Locator(".token-word").First).ToHaveTextAsync("SELECT");
        await CheckAppearanceAsync("influxql-graph");

        await Link("Table").ClickAsync();
        await RunAsync("SELECT mag, status, tsunami, place FROM earthquake WHERE mag > 5 GROUP BY network");
        await Expect(Rows.First).ToContainTextAsync("reviewed");
        await CheckAppearanceAsync("influxql-table");

        await SampleServer.WriteAsync("doomed id=9007199254740993i 0");
        await OpenAsync("?query=DROP MEASUREMENT doomed&db=tsdb");
        await Expect(Notice).ToContainTextAsync("Not run yet");
        await CheckAppearanceAsync("influxql-confirmation");
        await RunAsync("SELECT * FROM doomed");
        await Expect(Rows).ToContainTextAsync("9007199254740993");
        await Page.GoBackAsync();
        await Button("Run statement").ClickAsync();
        await ExpectTextAsync("Done");
        await Page.GoForwardAsync();
        await ExpectTextAsync("No data");
    }

    [Test]
    public async Task Back_WithAQueryThatWasTypedAndNotRun_AsksFirst()
    {
        await OpenAsync("?query=vector(1)");
        await RunAsync("vector(2)");
        await WriteAsync("vector(3)");
        var asked = new TaskCompletionSource<IDialog>();
        Page.Dialog += (_, dialog) => asked.SetResult(dialog);

        await Page.EvaluateAsync("setTimeout(() => history.back())");
        await (await asked.Task.WaitAsync(WaitTimeout)).DismissAsync();
        await WaitUntilAsync("new URLSearchParams(location.search).get('query') === 'vector(2)'");
        await Expect(Editor).ToHaveTextAsync("vector(3)");

        asked = new TaskCompletionSource<IDialog>();
        await Page.EvaluateAsync("setTimeout(() => history.back())");
        await (await asked.Task.WaitAsync(WaitTimeout)).AcceptAsync();
        await Expect(Editor).ToHaveTextAsync("vector(1)");
    }

    [Test]
    public async Task GraphControls_Used_ChangeAxisStepAndTimeRange()
    {
        await OpenAsync(CpuQuery);
        await Button("Stacked").ClickAsync();
        await WaitUntilAsync("watched.texts.includes('2')");
        await Button("Stacked").ClickAsync();
        await Button("Log scale").ClickAsync();
        await WaitUntilAsync("watched.texts.includes('0.01')");
        await Button("Mean").ClickAsync();
        await Expect(Rows.Nth(1)).ToContainTextAsync("idle");
        await Field("Search series").FillAsync("mode=user");
        await Expect(Rows).ToHaveCountAsync(2);

        await Button("Move time range backward").ClickAsync();
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:10 to 10:40");
        await Page.Keyboard.DownAsync("Shift");
        await DragAsync(0.25f, 0.25f + (1 / 6f));
        await Page.Keyboard.UpAsync("Shift");
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:05 to 10:35");
        await Plot.DblClickAsync();
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:10 to 10:40");
        await Page.Keyboard.DownAsync("Control");
        await Page.Mouse.WheelAsync(0, -100);
        await Page.Keyboard.UpAsync("Control");
        await Expect(Page).ToHaveURLAsync(new Regex("range=22m"));

        await Button("step 5 s").ClickAsync();
        await Page.Locator("[name=step]").FillAsync("1m");
        await Button("Apply").ClickAsync();
        await Expect(Status).ToContainTextAsync("step 1 min, fixed");
    }

    [Test]
    public async Task PrometheusLink_ToTable_ShowsAndExportsExactValue()
    {
        await OpenAsync("/graph?g0.expr=count by (job) (node_load1) / 3&g0.range_input=15m&g0.end_input=2026-11-24 10:40:00&g0.tab=1");
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:25 to 10:40");
        await Expect(Rows).ToContainTextAsync("0.3333333333333333");
        await Button("Export").ClickAsync();
        IDownload file = await Page.RunAndWaitForDownloadAsync(() => Button("CSV").ClickAsync());
        Assert.That(await File.ReadAllTextAsync(await file.PathAsync()), Is.EqualTo("job,time,value\r\nnode,2026-11-24T10:40:00Z,0.3333333333333333\r\n"));
    }

    [Test]
    public async Task Query_EmptyOrInvalid_SuggestsFix()
    {
        ExpectConsoleErrors("status of 400", "status of 422");
        await OpenAsync("?query=node_cpu_seconds_total{mode=\"usr\"}" + HalfHour);
        await ExpectTextAsync("No series match mode=\"usr\". Did you mean user");
        await Button("user").ClickAsync();
        await Expect(Status).ToContainTextAsync("2 series");

        await RunAsync("node_load1[5m]");
        await Button("Show as table").ClickAsync();
        await Expect(Rows.First).ToContainTextAsync("2026-11-24 10:50:0");
        await NavigateAsync("?query=rate(node_load1[1m])&step=1ms" + HalfHour);
        await Button("Use automatic step").ClickAsync();
        await ExpectTextAsync("1 query notice");
    }

    [Test]
    public async Task Server_UnreachableThenOverloaded_RetriesAndKeepsDraft()
    {
        ExpectConsoleErrors("ERR_CONNECTION_REFUSED", "status of 503");
        await OpenAsync(CpuQuery, prepare: page => page.RouteAsync(ChartQueries, route => route.AbortAsync("connectionrefused")));
        await Expect(Notice).ToContainTextAsync("Server unreachable. Retrying in");
        await Page.RouteAsync(ChartQueries, route => route.FulfillAsync(new() { Status = 503, Body = "Too busy.", Headers = [new("Retry-After", "1")] }));
        await WriteAsync("half written");
        await Expect(Notice).ToContainTextAsync("Too busy.");
        await Page.RouteAsync(ChartQueries, route => route.ContinueAsync());
        await Expect(Status).ToContainTextAsync("16 series");
        await Expect(Editor).ToHaveTextAsync("half written");
    }

    [Test]
    public async Task AutoRefresh_NewSeries_AppearsAndExistingSeriesKeepsColor()
    {
        await SampleServer.WriteAsync("room,name=b value=1");
        await OpenAsync("?query=room&range=5m&live=1s");
        await Expect(Rows).ToHaveCountAsync(1);
        await SampleServer.WriteAsync("room,name=a value=2");
        await Expect(Rows).ToHaveCountAsync(2);

        string link = await CopyLinkAsync();
        Assert.That(link, Does.Contain("end=").And.Not.Contain("live="));
        await Page.GotoAsync(link);
        await Expect(Rows.Nth(1).Locator("path")).ToHaveAttributeAsync("stroke", "var(--series-0)");
    }

    [Test]
    public async Task NativeHistogram_SelectedInMetricList_ShowsRateHeatmap()
    {
        IEnumerable<string> points = Enumerable.Range(1, 30).Select(i => $$"""
            { "timeUnixNano": "{{1795515900 + (60 * i)}}000000000", "count": {{180 * i}}, "positive": { "bucketCounts": [{{60 * i}}, {{120 * i}}] } }
            """);
        string message = $$"""
            { "resourceMetrics": [{ "scopeMetrics": [{ "metrics": [{ "name": "wait", "unit": "s", "description": "Time in the queue.",
              "exponentialHistogram": { "aggregationTemporality": 2, "dataPoints": [{{string.Join(',', points)}}] } }] }] }] }
            """;
        using var content = new StringContent(message, new MediaTypeHeaderValue("application/json"));
        (await SampleServer.Process.Client.PostAsync("/v1/metrics", content)).EnsureSuccessStatusCode();

        await OpenAsync("?" + HalfHour);
        await Button("Metrics").ClickAsync(); // the sidebar starts with Databases once another test has created one
        await Field("Search metrics").FillAsync("SEC wait");
        await Expect(Page.Locator(".names button")).ToHaveCountAsync(1);
        await Page.Locator(".names button").ClickAsync();
        await Expect(Editor).ToHaveTextAsync("rate(wait_seconds[4m])");
        await ExpectTextAsync("histogram · Time in the queue.");
        await HoverAsync(0.5f, 0.25f);
        await Expect(Tooltip.Locator(".row span")).ToHaveTextAsync(["2 s to 4 s", "2/s"]);
    }
}
