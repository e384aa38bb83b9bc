using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>End-to-end scenarios for a new user's first tasks.</summary>
public sealed class JourneyTests : WebPageTest
{
    [Test]
    public async Task FirstSample_WrittenWithDisplayedCommandUnderPathPrefix_OpensGraph()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory.Path, "--http-path-prefix", "/tsdb");
        await OpenAsync(new Uri(server.Client.BaseAddress!, "/tsdb").AbsoluteUri);
        Match curl = Regex.Match(await Page.Locator("pre").InnerTextAsync(), @"^curl (\S+/tsdb/write) --data-binary '(.+)'$");
        await CheckAppearanceAsync("first-sample");

        (await server.Client.PostAsync(curl.Groups[1].Value, new StringContent(curl.Groups[2].Value))).EnsureSuccessStatusCode();
        await Expect(Page.Locator(".names button")).ToHaveTextAsync("weather_temperature");
        await Expect(Rows).ToContainTextAsync("21.5");
        await WaitUntilAsync("isPainted('--series-0')");
        Assert.That(await Page.EvaluateAsync<string[]>("performance.getEntriesByType('resource').map(entry => entry.name)"), Has.All.Contain("/tsdb/"));
        await ClosePageAsync();
    }

    [Test]
    public async Task Autocomplete_WhileTyping_PreselectsNothingAndFiltersBySelector()
    {
        await OpenAsync("/");
        await Editor.PressSequentiallyAsync("cpu_sec");
        await Expect(Suggestions).ToHaveTextAsync(["node_cpu_seconds_total"]);
        await Expect(Page.Locator("[aria-selected=true]")).ToHaveCountAsync(0);
        await Editor.PressAsync("Enter");
        await ExpectTextAsync("No metric named cpu_sec. Did you mean node_cpu_seconds_total");

        await Editor.PressAsync("Control+Space");
        await Expect(Suggestions).ToHaveCountAsync(1);
        await Editor.PressAsync("ArrowDown");
        await Editor.PressAsync("Enter");
        await Editor.PressSequentiallyAsync("{");
        await Expect(Suggestions).ToHaveTextAsync(["cpu", "instance", "job", "mode"]);
        await Editor.PressSequentiallyAsync("mode=\"");
        await Expect(Suggestions).ToHaveTextAsync(["idle", "iowait", "irq", "nice", "softirq", "steal", "system", "user"]);
        await Editor.PressAsync("Tab");
        await Expect(Editor).ToHaveTextAsync("node_cpu_seconds_total{mode=\"idle\"}");

        await WriteAsync("earthquake_mag{network=\"ak\",place=");
        await Editor.PressSequentiallyAsync("\"");
        await Expect(Suggestions.Last).ToHaveTextAsync("Keep typing for more results");
        await Expect(Suggestions.Filter(new() { HasTextRegex = new(", CA$") })).ToHaveCountAsync(0);
    }

    [Test]
    public async Task Legend_SixteenSeries_ShowsDifferingLabelsAndCursorValues()
    {
        await OpenAsync(CpuQuery);
        await Expect(Status).ToContainTextAsync("16 series · step 5 s");
        await Expect(Page.Locator(".chip")).ToHaveTextAsync(["instance=127.0.0.1:19100", "job=node"]);
        await Expect(Page.Locator("th")).ToHaveTextAsync(["Visible", "cpu", "mode", "Min", "Mean", "Max", "Last"]);
        await WaitUntilAsync("isPainted('--series-0') && isPainted('--series-7')");
        await Expect(Rows.Locator("td:nth-child(3)")).ToContainTextAsync(["idle", "idle", "user", "user", "system", "system"]); // the largest first

        await HoverAsync(0.5f);
        await Expect(Tooltip).ToContainTextAsync(new Regex("^2026-11-24 10:40:00 UTC.*and 8 more$"));
        double idle = await SampleServer.Process.QueryNumberAsync("rate(node_cpu_seconds_total{cpu='0',mode='idle'}[1m])", 1795516800);
        await Expect(Rows.First.Locator("td").Last).ToHaveTextAsync($"{idle:G6}");

        await Rows.First.ClickAsync();
        await WaitUntilAsync("isPainted('--series-0') && !isPainted('--series-7')");
        await Rows.First.ClickAsync();
        await WaitUntilAsync("isPainted('--series-7')");
    }

    [Test]
    public async Task Zoom_ThenBackAndReload_KeepsColorsAndHiddenSeries()
    {
        string[] legend = await HideAndZoomAsync();
        Assert.That(await LegendAsync(), Is.EqualTo(legend));

        await Rows.Nth(2).GetByRole(AriaRole.Checkbox).UncheckAsync();
        legend = await LegendAsync();
        await Page.GoBackAsync();
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:25 to 10:55");
        await Expect(Status).ToContainTextAsync("step 5 s");
        string image = await Page.EvaluateAsync<string>("document.querySelector('canvas').toDataURL()");
        await Page.ReloadAsync();
        Assert.That(await LegendAsync(), Is.EqualTo(legend));
        await WaitUntilAsync($"document.querySelector('canvas').toDataURL() === '{image}'");
    }

    [Test]
    public async Task Link_OpenedInAnotherTimeZone_ShowsSameDataInLocalTime()
    {
        string[] legend = await HideAndZoomAsync();
        await OpenAsync(await CopyLinkAsync(), new() { TimezoneId = "Asia/Kolkata" });
        Assert.That(await LegendAsync(), Is.EqualTo(legend));
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 16:05 to 16:15");
        await WaitUntilAsync("watched.texts.includes('16:10')");

        await Button("UTC+5:30").ClickAsync();
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:35 to 10:45");
        await WaitUntilAsync("watched.texts.includes('10:40')");
    }

    [Test]
    public async Task SyntaxError_UntilFixed_IsUnderlinedAboveStaleGraph()
    {
        ExpectConsoleErrors("status of 400");
        await OpenAsync(CpuQuery);
        await Expect(Plot).ToBeVisibleAsync();
        await Editor.PressAsync("End");
        await Editor.PressAsync("Backspace");
        await Editor.PressAsync("Enter");
        await Expect(Notice).ToContainTextAsync("unclosed left parenthesis");
        await Expect(Page.Locator(".query-error")).ToHaveTextAsync("]");
        await Expect(Page.Locator(".canvas")).ToHaveCSSAsync("opacity", "0.35");
        await CheckAppearanceAsync("syntax-error");

        await Editor.PressSequentiallyAsync(")");
        await Editor.PressAsync("Enter");
        await Expect(Page.Locator(".notice, .query-error, .stale")).ToHaveCountAsync(0);
    }

    [Test]
    public async Task Query_DataOutsideTimeRange_LinksToLatestSample()
    {
        await OpenAsync("?query=atmosphere_co2");
        await ExpectTextAsync("latest sample at 2020-04-01");
        await Button("Go to latest sample").ClickAsync();
        await WaitUntilAsync("isPainted('--series-0')");

        await TimeRange.FillAsync("1958 to 2020");
        await TimeRange.PressAsync("Enter");
        await Expect(TimeRange).ToHaveValueAsync("1958-01-01 to 2020-01-01");
        await WaitUntilAsync(@"[/^196\d$/, /^201\d$/].every(year => watched.texts.some(text => year.test(text)))");
    }

    [Test]
    public async Task TooManySeries_AggregatedThenRerunStopped_KeepsPreviousResult()
    {
        await OpenAsync("?query=earthquake_mag&range=7d&end=2018-02-08T00:00:00Z");
        await Expect(Status).ToContainTextAsync("more than 500 series");
        await WaitUntilAsync("isPainted('--series-other')");
        Assert.That(await Rows.CountAsync(), Is.LessThan(30));
        await Notice.GetByText("avg by (network)").ClickAsync();
        await Expect(Status).ToContainTextAsync(new Regex(@"^1?\d series"));

        await Page.RouteAsync(ChartQueries, _ => { });
        var aborted = new TaskCompletionSource<string?>();
        Page.RequestFailed += (_, request) => _ = request.Url.EndsWith("v1/chart", StringComparison.Ordinal) && aborted.TrySetResult(request.Failure);
        await Editor.PressAsync("Enter");
        await Expect(Button("Stop")).ToBeVisibleAsync();
        await Editor.PressAsync("Escape");
        Assert.That(await aborted.Task.WaitAsync(Eventually.MaxWait), Is.EqualTo("net::ERR_ABORTED"));
        await Expect(Status).ToContainTextAsync(new Regex(@"^1?\d series.*Stopped"));
        await WaitUntilAsync("isPainted('--series-0')");
        await Link("Activity").ClickAsync();
        await ExpectTextAsync("No active queries.");
    }

    [Test]
    public async Task ClassicHistogram_Queried_ShowsHeatmapAndSwitchesToLines()
    {
        await OpenAsync("?query=rate(prometheus_http_request_duration_seconds_bucket{handler=\"/metrics\"}[1m])" + HalfHour);
        await WaitUntilAsync("isPainted('--heat-7') && ['100 ms', '2 min', '+Inf'].every(bound => watched.texts.includes(bound))");
        await HoverAsync(0.5f, 0.95f);
        await Expect(Tooltip).ToContainTextAsync(new Regex(@"0 to 100 ms0\.\d+/s"));
        await CheckAppearanceAsync("heatmap");

        await Button("Lines").ClickAsync();
        await Page.GotoAsync(await CopyLinkAsync());
        await Expect(Plot).ToHaveAccessibleNameAsync(new Regex("^Graph of 10 series"));
    }

    [Test]
    public async Task Phone_PinchGesture_Zooms()
    {
        await OpenAsync(CpuQuery, Phone);
        await WaitUntilAsync("watched.fontPx >= 12");
        await WaitUntilAsync("[...document.querySelectorAll('button, a')].every(target => !target.offsetHeight || target.offsetHeight >= 44)");
        await Plot.TapAsync();
        await Expect(Tooltip).ToBeInViewportAsync(new() { Ratio = 1 });

        LocatorBoundingBoxResult box = (await Plot.BoundingBoxAsync())!;
        ICDPSession device = await Page.Context.NewCDPSessionAsync(Page);
        await TouchAsync("touchStart", -40, 40);
        await TouchAsync("touchMove", -120, 120);
        await TouchAsync("touchEnd");
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:35 to 10:45");

        await Button("Browse").TapAsync();
        await Dialog.GetByText("node_load1").TapAsync();
        await Expect(Status).ToContainTextAsync("1 series");

        Task TouchAsync(string type, params int[] offsets) => device.SendAsync("Input.dispatchTouchEvent", new()
        {
            ["type"] = type,
            ["touchPoints"] = offsets.Select((offset, id) => new { id, x = box.X + (box.Width / 2) + offset, y = box.Y + 100 }).ToArray(),
        });
    }

    [Test]
    public async Task Keyboard_WithoutMouse_FocusesGraphAndAnnouncesValues()
    {
        await OpenAsync(CpuQuery);
        await Expect(Editor).ToBeVisibleAsync();
        await Page.Keyboard.PressAsync("/");
        await Expect(Editor).ToBeFocusedAsync();
        await Page.Keyboard.PressAsync("Enter");
        await Expect(Plot).ToBeVisibleAsync();

        float[] before = [0, 0];
        while (!await Page.EvaluateAsync<bool>("document.activeElement.matches('.plot')"))
        {
            await Page.Keyboard.PressAsync("Tab");
            float[] at = await Page.EvaluateAsync<float[]>("(box => [box.x, box.y + box.height / 2])(document.activeElement.getBoundingClientRect())");
            Assert.That(at[1] > before[1] + 4 || (at[1] > before[1] - 4 && at[0] > before[0]), "Tab must move the focus right or down");
            before = at;
        }

        for (int i = 0; i < 5; i++)
        {
            await Page.Keyboard.PressAsync("ArrowRight");
        }

        await Expect(Page.Locator(".chart [aria-live]")).ToHaveTextAsync(new Regex(@"^2026-11-24 10:29:55 UTC, cpu \d, mode idle, 0\.\d+$"));
        await Page.Keyboard.PressAsync("+");
        await Expect(Page).ToHaveURLAsync(new Regex("range=15m"));
        await Page.Keyboard.PressAsync("Backspace");
        await Expect(Page).ToHaveURLAsync(new Regex("range=30m"));
        await Page.Keyboard.PressAsync("?");
        await Expect(Dialog).ToContainTextAsync("Browse query history");
    }

    private async Task<string[]> HideAndZoomAsync()
    {
        await OpenAsync(CpuQuery);
        await Rows.Nth(1).GetByRole(AriaRole.Checkbox).UncheckAsync();
        string[] legend = await LegendAsync();
        await DragAsync(1 / 3f, 2 / 3f);
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:35 to 10:45");
        await Expect(Status).ToContainTextAsync("step 2 s");
        return legend;
    }

    /// <summary>Returns the labels, style and visibility of the first 10 legend rows by mode. The default order depends on the time range.</summary>
    private async Task<string[]> LegendAsync()
    {
        await Expect(Rows.Nth(9)).ToBeAttachedAsync();
        if (await Page.Locator("th[aria-sort]").CountAsync() == 0)
        {
            await Button("mode").ClickAsync();
        }

        return await Rows.EvaluateAllAsync<string[]>(
            "rows => rows.slice(0, 10).map(row => row.querySelector('input').checked + row.querySelector('button').outerHTML).sort()");
    }
}
