using System.Text.RegularExpressions;

namespace Tsdb.Browser.Tests;

/// <summary>What the page draws and exports from the server's charts, in Berlin.</summary>
public sealed class ChartTests : DashboardServerTest
{
    private const int Day = 86_400;
    private const string DailySums = "SELECT sum(amount) FROM orders WHERE $timeFilter GROUP BY time(1d) fill(none)";

    private static readonly (int DaysAgo, int Amount)[] Orders =
        [(27, 10), (24, 20), (21, 100), (20, 300), (17, 30), (14, 40), (11, 500), (10, 50), (9, 50), (6, 60), (3, 70)];

    protected override IEnumerable<string> Lines =>
    [
        .. Orders.Select(order => Line($"orders amount={order.Amount}", order.DaysAgo * Day)),
        .. Enumerable.Range(0, 24 * 40).Select(hour => Line("room temp=20", hour * 3600)),
        .. Enumerable.Range(1, 250).Select(i => Line($"log v={i}", 600 - i)),
        Line("plug watts=-5.5", 120), Line("plug watts=\"unavailable\"", 60),
    ];

    [Test]
    public async Task Bars_OfSparseDays_EachHaveTheirRow([Values(null, "sql")] string? language, [Values] bool isPhone)
    {
        string query = language is null ? DailySums : "SELECT $__dateBin(time), sum(amount) FROM orders WHERE $__timeFilter(time) GROUP BY 1";
        string id = $"bars-{language}-{isPhone}".ToLowerInvariant();
        object[] queries = [new { query }];
        await PutAsync(id, [new { type = "timeseries", title = "Orders", width = 24, language, bars = true, stack = isPhone, interval = "1d", queries }]);
        int requests = 0;
        await OpenAsync(UrlOf(id, "30d"), InBerlin(isPhone ? Phone : Laptop), page =>
        {
            page.Request += (_, request) => requests += request.Url.EndsWith("/api/v1/chart", StringComparison.Ordinal) ? 1 : 0;
            return Task.CompletedTask;
        });
        await Expect(Plot).ToHaveAccessibleNameAsync(new Regex("^Graph of 1 series"));
        await CheckAppearanceAsync(id);

        await Plot.PressAsync("Home");
        foreach ((int daysAgo, int amount) in Orders)
        {
            await Expect(Tooltip).ToContainTextAsync($"{new DateOnly(2026, 11, 24).AddDays(-daysAgo):O}");
            await Expect(Tooltip.Locator(".row > span").Last).ToHaveTextAsync($"{amount}");
            await Plot.PressAsync("ArrowRight");
        }

        Assert.That(requests, Is.EqualTo(1));
    }

    [Test]
    public async Task TypedDays_KeepTheirZone_AlsoInAnExport()
    {
        const string Counts = "SELECT count(temp) FROM room WHERE $timeFilter GROUP BY time(1d)";
        await OpenAsync($"{Client.BaseAddress}?db=tsdb&view=table&query={Uri.EscapeDataString(Counts)}", InBerlin(Laptop));
        await TimeRange.FillAsync("2026-10-24 to 2026-10-27");
        await TimeRange.PressAsync("Enter");
        await Expect(Rows.Locator("td:last-child")).ToHaveTextAsync(["24", "25", "24"]);
        await CheckAppearanceAsync("chart-days");
        Assert.That((await ExportAsync())[1..], Has.Length.EqualTo(3).And.ItemAt(0).Contains("2026-10-24T00:00:00+02:00"));
    }

    [Test]
    public async Task Export_OfNumbersAndText_KeepsANegativeNumber()
    {
        await OpenAsync($"{Client.BaseAddress}?db=tsdb&sql=1&view=table&query=SELECT watts FROM plug ORDER BY time");
        await Expect(Rows).ToHaveCountAsync(2);
        Assert.That((await ExportAsync())[1..], Is.EqualTo((string[])["-5.5", "unavailable"]));
    }

    [Test]
    public async Task Pages_OfAGrowingTable_RepeatNoRow()
    {
        await OpenAsync(
            $"{Client.BaseAddress}?db=tsdb&view=table&end=2026-11-24T12:00:00Z&query=SELECT * FROM log WHERE $timeFilter ORDER BY time DESC LIMIT 100");
        await ExpectTextAsync("Rows 1–100 of 250");
        using var newer = new StringContent(string.Join('\n', Enumerable.Range(1, 80).Select(i => $"{Line("log v=0", 351)[..^9]}{i:d9}")));
        (await Client.PostAsync("/write", newer)).EnsureSuccessStatusCode();
        await Button("Older rows").ClickAsync();
        await Expect(Rows.First.Locator("td").Last).ToHaveTextAsync("150");
    }

    [Test]
    public async Task Panel_InAnotherLanguage_HasItsQueryTranslated()
    {
        await PutAsync("language", [Stat("SELECT mean(temp) FROM room WHERE $timeFilter GROUP BY time($__interval)", title: "Room")]);
        await OpenAsync(UrlOf("language", "1d"), Laptop);
        await Button("Edit").ClickAsync();
        await Button("Actions for Room").ClickAsync();
        await Button("Edit panel").ClickAsync();
        await Dialog.GetByLabel("Language").SelectOptionAsync("sql");
        await Expect(Editor).ToContainTextAsync("$__timeFilter(time)");
        await Expect(Dialog.Locator(".stats strong")).ToHaveTextAsync("20");
    }

    private static BrowserNewPageOptions InBerlin(BrowserNewPageOptions options) => new(options) { TimezoneId = "Europe/Berlin" };

    private async Task<string[]> ExportAsync()
    {
        await Button("Export").ClickAsync();
        return await File.ReadAllLinesAsync(await (await Page.RunAndWaitForDownloadAsync(() => Button("CSV").ClickAsync())).PathAsync());
    }
}
