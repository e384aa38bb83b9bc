using System.Net.Sockets;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>Compares what the query page shows and exports for a time range with arithmetic on the written rows.</summary>
public sealed class RangeTests : WebPageTest
{
    private const string Day = "&range=1d&end=2025-10-02T00:00:00Z";

    private static readonly DateTimeOffset First = At("2025-09-25T00:00Z");
    private static readonly DateTimeOffset Now = At("2025-11-04T10:03:20Z");
    private static readonly DateTimeOffset Midnight = At("2025-10-01T00:00Z");
    private static readonly string[] Sensors = ["a", "b", "c", "d"];

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;
    private (DateTimeOffset Time, string Sensor, int Value)[] _air = [];

    private ILocator Figures => Page.Locator(".legend tbody td:nth-last-child(-n+4)");

    private ILocator Last => Page.Locator(".legend tbody td:last-child");

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory.Path);
        var random = new Random(1);
        _air = [.. from i in Enumerable.Range(0, 41 * 144) from sensor in Sensors select (First.AddMinutes(10 * i), sensor, random.Next(1000))];
        await WriteAsync([
            .. _air.Select(row => Line($"air,sensor={row.Sensor} v={row.Value}", row.Time)),
            .. Enumerable.Range(0, 1500).Select(i => Line($"sold total={600 * (1500 - i)}", Now.AddMinutes(-i))),
            .. Enumerable.Range(0, 5760).Select(i => Line($"spiky v={i switch { 2884 => 99, 2888 => 5, _ => 20 }}", Midnight.AddSeconds(7 + (15 * i)))),
            .. Enumerable.Range(0, 24).Select(i => Line($"hourly v={10 * i}", Midnight.AddHours(i))),
            .. Enumerable.Range(0, 5100).Select(i => Line($"wide,id={i},value=x v={i}", Midnight)),
            .. Enumerable.Range(1, 3).Select(i => Line($"fast v={i}", Midnight.AddMicroseconds(100 * i))),
        ]);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [TestCase(1920, "Europe/Berlin", "2025-10", "2025-09-30T22:00Z", "2025-10-31T23:00Z")]
    [TestCase(1280, "Europe/Berlin", "2025-10-26", "2025-10-25T22:00Z", "2025-10-26T23:00Z")]
    [TestCase(820, "America/New_York", "2025-11-01 23:00 to 03:00", "2025-11-02T03:00Z", "2025-11-02T08:00Z")]
    [TestCase(390, "Asia/Kolkata", "2025-10-05 to 2025-10-12", "2025-10-04T18:30Z", "2025-10-11T18:30Z")]
    public async Task Figures_InAnyWindowZoneAndLanguage_EqualTheModel(int width, string zone, string typed, string start, string end)
    {
        await OpenAsync($"{_server.Client.BaseAddress}?query=1{Day}", new() { ViewportSize = new() { Width = width, Height = 900 }, TimezoneId = zone });
        await TimeRange.FillAsync(typed);
        await TimeRange.PressAsync("Enter");
        await Expect(Page).ToHaveURLAsync(new Regex($"end={At(end):s}Z"));
        await CheckFiguresAsync(Regex.Match(Page.Url, "&range=[^&]+&end=[^&]+").Value, At(start), At(end));

        var random = new Random(width);
        foreach (int maxHours in (int[])[30, 400])
        {
            DateTimeOffset from = First.AddSeconds(random.Next(20 * 86400));
            int seconds = random.Next(3600, maxHours * 3600);
            await CheckFiguresAsync($"&range={seconds}s&end={from.AddSeconds(seconds):s}Z", from, from.AddSeconds(seconds));
        }
    }

    [Test]
    public async Task RelativeRange_EndsNow_AndItsLinkShowsTheSame()
    {
        await OpenAsync($"{_server.Client.BaseAddress}?query=rate(sold_total[5m])&range=1d", prepare: page => page.Clock.SetFixedTimeAsync(Now.UtcDateTime));
        await Expect(Figures).ToHaveTextAsync(["10/s", "10/s", "10/s", "10/s"]);

        await NavigateAsync("?query=SELECT count(v) FROM air WHERE $timeFilter GROUP BY time(1d)&range=2d");
        string today = $"{_air.Count(row => row.Time >= At("2025-11-04T00:00Z") && row.Time < Now)}";
        await Expect(Last).ToHaveTextAsync(today);
        string link = await CopyLinkAsync();
        (await _server.Client.PostAsync("/query?q=CREATE DATABASE aaa", null)).EnsureSuccessStatusCode();
        await OpenAsync(link, Phone);
        await Expect(Last).ToHaveTextAsync(today);
        await ClosePageAsync();
        (await _server.Client.PostAsync("/query?q=DROP DATABASE aaa", null)).EnsureSuccessStatusCode();
    }

    [Test]
    public async Task Tooltip_ShowsAReadingWithItsOwnTime()
    {
        await OpenAsync($"{_server.Client.BaseAddress}?query=spiky_v&step=30m{Day}", new() { ViewportSize = new() { Width = 1366, Height = 800 } });
        await ExpectReadingAsync(12.4f / 24, "2025-10-01 12:01:07 UTC", 99, y: 0.1f);
        await ExpectReadingAsync(12f / 24, "2025-10-01 12:02:07 UTC", 5, y: 0.98f);
        await ExpectReadingAsync(5.9f / 24, "2025-10-01 05:59:52 UTC", 20);

        await OpenAsync($"{_server.Client.BaseAddress}?db=tsdb&query=SELECT mean(v) FROM hourly WHERE $timeFilter GROUP BY time($__interval){Day}");
        await ExpectReadingAsync(5.3f / 24, "2025-10-01 05:00:00 UTC", 50);
        await Expect(Last).ToHaveTextAsync("50");
        await CheckAppearanceAsync("nearest-reading");

        await OpenAsync(
            $"{_server.Client.BaseAddress}?db=tsdb&query=SELECT count(v) FROM air WHERE $timeFilter GROUP BY time(1d) tz('Europe/Berlin')" +
            "&range=4d1h&end=2025-10-28T23:00:00Z",
            new() { TimezoneId = "Europe/Berlin" });
        await ExpectReadingAsync(0.25f, "2025-10-26 00:00:00 UTC+2", 25 * 6 * Sensors.Length);
        await ExpectReadingAsync(0.5f, "2025-10-27 00:00:00 UTC+1", 24 * 6 * Sensors.Length);
        await CheckAppearanceAsync("local-days");
    }

    [Test]
    public async Task Dashboard_OfAMonthThatHasNotEnded_ShowsTheCurrentRate_AndReadingsWithTheirTimes()
    {
        using var body = new StringContent("""
            {"formatVersion": 3, "title": "Month", "panels": [
              {"type": "stat", "queries": [{"query": "rate(sold_total[5m])"}]}, {"type": "timeseries", "queries": [{"query": "spiky_v"}]}]}
            """);
        (await _server.Client.PutAsync("/api/v1/dashboards/month", body)).EnsureSuccessStatusCode();
        await OpenAsync(
            $"{_server.Client.BaseAddress}?page=dashboards&tab=month&range=30d&end=2025-12-01T00:00:00Z",
            prepare: page => page.Clock.SetFixedTimeAsync(Now.UtcDateTime));
        await Expect(Page.Locator(".stats strong")).ToHaveTextAsync("10/s");

        await NavigateAsync("?page=dashboards&tab=month" + Day);
        await HoverAsync(0.25f);
        await Expect(Tooltip).ToContainTextAsync(new Regex(@"^2025-10-01 0[56]:\d\d:(07|52) UTC.*20$"));
    }

    [Test]
    public async Task Export_HasEveryRowAndExactTimes_OrFails()
    {
        ExpectConsoleErrors("status of 422");
        await OpenAsync($"{_server.Client.BaseAddress}?query=spiky_v{Day}");
        string[] samples = await ExportAsync("1 series");
        Assert.That(samples, Has.Length.EqualTo(1 + 5760).And.Contain("spiky_v,2025-10-01T12:01:07Z,99"));

        await NavigateAsync("?query=wide_v&view=table&range=1m&end=2025-10-01T00:01:00Z");
        string[] instant = await ExportAsync("more than 5,000 series");
        Assert.That(instant, Has.Length.EqualTo(1 + 5100).And.Contain("__name__,id,value_,time,value"));
        await NavigateAsync("?query=wide_v&view=table&steps=1&step=1m&range=1m&end=2025-10-01T00:01:00Z");
        Assert.That(await ExportAsync("more than 500 series"), Has.Length.EqualTo(1 + (2 * 5100)));

        await Page.RouteAsync(ChartQueries, route => route.FulfillAsync(new() { Status = 422, Body = "Too many samples." }));
        await Button("Export").ClickAsync();
        await Button("CSV").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("Too many samples.");
        await CheckAppearanceAsync("export-failure");
        await Page.Keyboard.PressAsync("Escape");
        await Page.UnrouteAsync(ChartQueries);

        await NavigateAsync("?db=tsdb&query=SELECT v FROM fast");
        Assert.That(await ExportAsync("3 rows"), Is.EqualTo(Enumerable.Range(1, 3).Select(i => $"2025-10-01T00:00:00.000{i}Z,{i}").Prepend("time,v")));

        await NavigateAsync("?db=tsdb&query=SELECT * FROM spiky WHERE $timeFilter ORDER BY time DESC LIMIT 100 OFFSET 100" + Day);
        Assert.That(await ExportAsync("100 rows"), Has.Length.EqualTo(1 + 5760));
    }

    [Test]
    public async Task Live_ClickedAndThenBehindAFailingProxy_GoesOn()
    {
        ExpectConsoleErrors("status of 503");
        await WriteAsync(["room,name=a value=1"]);
        await OpenAsync($"{_server.Client.BaseAddress}?query=room&range=5m&live=1s");
        await Plot.ClickAsync();
        await Expect(Tooltip).ToContainTextAsync("pinned");
        await WriteAsync(["room,name=b value=2"]);
        await Expect(Rows).ToHaveCountAsync(2);

        await Page.RouteAsync(ChartQueries, route => route.FulfillAsync(new() { Status = 503, Body = "No upstream." }));
        await ExpectTextAsync("Live paused");
        await Expect(Page.Locator(".controls .indicator.on")).ToHaveCountAsync(0);
        await WriteAsync(["room,name=c value=3"]);
        await Page.RouteAsync(ChartQueries, route => route.ContinueAsync());
        await Expect(Rows).ToHaveCountAsync(3);
        await ExpectTextAsync("Live 1 s");
    }

    [Test]
    public async Task Stop_EndsTheQueryInTheServer_WithoutTheGraceOfAHalfClosedConnection()
    {
        // Another client half-closes first, so with a grace period for both, its query would end first. If a slow machine uses up that period, this repeats.
        int attempt = 0;
        await Eventually.HoldsAsync(EndsFirstAsync, Eventually.MaxWait, () => "The stopped query never ended before that of a half-closed connection.");

        async Task<bool> EndsFirstAsync()
        {
            (string stopped, string halfClosed) = ($"stopped{++attempt}", $"closed{attempt}");
            Uri address = _server.Client.BaseAddress!;
            await OpenAsync($"{address}?db=tsdb&sql=1&query={Endless(stopped)}");
            await ActiveQueriesAsync(stopped, isRunning: true);
            using var other = new TcpClient();
            await other.ConnectAsync(address.Host, address.Port);
            await other.Client.SendAsync(
                System.Text.Encoding.ASCII.GetBytes($"GET /api/v3/query_sql?db=tsdb&q={Endless(halfClosed)} HTTP/1.1\r\nHost: {address.Authority}\r\n\r\n"));
            await ActiveQueriesAsync(halfClosed, isRunning: true);
            other.Client.Shutdown(SocketShutdown.Send);

            await Button("Stop").ClickAsync();
            await Expect(Status).ToContainTextAsync("Stopped");
            string remaining = await ActiveQueriesAsync(stopped, isRunning: false);
            await ActiveQueriesAsync(halfClosed, isRunning: false);
            return remaining.Contains(halfClosed, StringComparison.Ordinal);
        }

        static string Endless(string name) => Uri.EscapeDataString($"SELECT count(*) AS {name} FROM air a, air b, air c WHERE a.v * b.v * c.v < 0");

        async Task<string> ActiveQueriesAsync(string name, bool isRunning)
        {
            const string path = "/api/v1/status/active_queries";
            string active = "";
            await Eventually.HoldsAsync(
                async () => (active = await _server.Client.GetStringAsync(path)).Contains(name, StringComparison.Ordinal) == isRunning,
                Eventually.MaxWait,
                () => $"Expected {name} to be running: {isRunning}");
            return active;
        }
    }

    private static DateTimeOffset At(string time) => DateTimeOffset.Parse(time, System.Globalization.CultureInfo.InvariantCulture);

    private static string Line(string row, DateTimeOffset time) => $"{row} {(time - DateTimeOffset.UnixEpoch).Ticks}00";

    private async Task WriteAsync(string[] lines) => Assert.That(await _server.WriteAsync(string.Join('\n', lines)), Is.EqualTo(204));

    /// <summary>Each query reads another sensor than the one before, so that its result cannot be mistaken for that one's.</summary>
    private async Task CheckFiguresAsync(string range, DateTimeOffset start, DateTimeOffset end)
    {
        (string Sensor, string Query)[] graphs =
        [
            ("a", "air_v{sensor='a'}"),
            ("b", "SELECT mean(v) AS v FROM air WHERE sensor = 'b' AND $timeFilter GROUP BY time($__interval), sensor"),
            ("c", "SELECT $__dateBin(time) AS time, sensor, avg(v) AS v FROM air WHERE sensor = 'c' AND $__timeFilter(time) GROUP BY 1, 2 ORDER BY 1&sql=1"),
            ("d", "SELECT v FROM air WHERE sensor = 'd' AND $timeFilter"),
        ];
        foreach ((string sensor, string query) in graphs)
        {
            int[] values = ValuesOf(sensor);
            await NavigateAsync($"?db=tsdb&query={query}{range}");
            await Expect(Last).ToHaveTextAsync($"{values[^1]}");
            if (Page.ViewportSize!.Width > Phone.ViewportSize!.Width)
            {
                await Expect(Figures).ToHaveTextAsync([$"{values.Min()}", $"{Rounded(values.Average()):G6}", $"{values.Max()}", $"{values[^1]}"]);
            }
        }

        foreach ((string sensor, string filter) in ((string, string)[])[("a", "$timeFilter"), ("b", "$__timeFilter(time)&sql=1")])
        {
            int[] values = ValuesOf(sensor);
            await NavigateAsync($"?db=tsdb&view=table&query=SELECT count(v), sum(v), min(v), max(v) FROM air WHERE sensor = '{sensor}' AND {filter}{range}");
            int[] figures = [values.Length, values.Sum(), values.Min(), values.Max()];
            await Expect(Rows.Locator("td:nth-last-child(-n+4)")).ToHaveTextAsync(figures.Select(figure => $"{figure}"));
        }

        int[] ValuesOf(string sensor) => [.. _air.Where(row => row.Sensor == sensor && row.Time >= start && row.Time < end).Select(row => row.Value)];
        static double Rounded(double mean) => Math.Round(mean, 3, MidpointRounding.AwayFromZero);
    }

    private async Task ExpectReadingAsync(float x, string time, int value, float y = 0.5f)
    {
        await HoverAsync(x, y);
        await Expect(Tooltip.Locator("p").First).ToHaveTextAsync(time);
        await Expect(Tooltip.Locator(".row > span").Last).ToHaveTextAsync($"{value}");
    }

    private async Task<string[]> ExportAsync(string status)
    {
        await Expect(Status).ToContainTextAsync(status);
        await Button("Export").ClickAsync();
        return await File.ReadAllLinesAsync(await (await Page.RunAndWaitForDownloadAsync(() => Button("CSV").ClickAsync())).PathAsync());
    }
}
