using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>Tables whose rows are all at midnight UTC, in a browser for which that is the day before.</summary>
public sealed class DateTableTests : WebPageTest
{
    private TemporaryDirectory _directory;
    private ServerProcess _server;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory.Path);
        IEnumerable<string> lines =
        [
            .. Enumerable.Range(1880, 144).Select(year => Line($"yearly temp={year}", new(year, 1, 1))),
            .. Enumerable.Range(1999, 4).Select(year => Line($"doomed v={year}", new(year, 1, 1))),
            .. Enumerable.Range(0, 123).Select(month => Line($"monthly,symbol=A price={month}", new DateTime(2000, 1, 1).AddMonths(month))),
            Line("monthly,symbol=A price=122", new(2010, 3, 1), nanoseconds: 1),
            .. Enumerable.Range(0, 49).Select(hour => Line($"hourly level={hour}", new DateTime(2020, 1, 1).AddHours(hour))),
        ];
        (await _server.Client.PostAsync("/write?db=home&precision=ns", new StringContent(string.Join('\n', lines)))).EnsureSuccessStatusCode();

        static string Line(string row, DateTime time, int nanoseconds = 0) => $"{row} {((time - DateTime.UnixEpoch).Ticks * 100) + nanoseconds}";
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Deletion_OfAYearOrADay_TakesTheZoneFromTheTable()
    {
        await OpenTablesAsync();
        await Button("Columns of doomed").ClickAsync();
        await Button("Delete from doomed").ClickAsync();
        await Field("Time range to delete").FillAsync("2000");
        await Expect(Dialog).ToContainTextAsync(new Regex("dates, which are in UTC.*This deletes 1 row on 2000-01-01,"));
        await Button("Delete 1 row").ClickAsync();
        await Expect(Dialog).ToHaveCountAsync(0);
        Assert.That(
            await _server.Client.GetStringAsync("/api/v3/query_sql?db=home&q=SELECT v FROM doomed ORDER BY time"),
            Is.EqualTo("""[{"v":1999.0},{"v":2001.0},{"v":2002.0}]"""));

        // The page shows dates, and the other table begins and ends at midnight UTC.
        await Button("doomed").ClickAsync();
        await Expect(Rows.First).ToContainTextAsync("2002-01-01 00:00:00 UTC");
        await Button("Columns of hourly").ClickAsync();
        await Button("Delete from hourly").ClickAsync();
        await Field("Time range to delete").FillAsync("2020-01-01");
        await Expect(Dialog).ToContainTextAsync(new Regex("America/New_York.*24 rows from 2020-01-01 00:00:00 UTC-5 to 2020-01-01 23:00:00 UTC-5"));
    }

    [Test]
    public async Task Readings_InAGraphAndOnADashboard_HaveTheirOwnDates()
    {
        await OpenTablesAsync();
        await Button("yearly").ClickAsync();
        await Expect(Rows.First).ToContainTextAsync("2023-01-01 00:00:00 UTC");
        await Expect(Page.Locator("th button")).ToHaveCountAsync(0); // a page of the rows cannot be sorted
        await Button("temp float").ClickAsync();
        await ExpectReadingAsync(0.001f, "1880-01-01 00:00:00 UTC", "1,?880");
        await ExpectReadingAsync(88f / 143, "1968-01-01 00:00:00 UTC", "1,?968");

        await Button("hourly").ClickAsync();
        await Expect(Rows.First).ToContainTextAsync("2020-01-02 19:00:00 UTC-5");

        await Button("Columns of monthly").ClickAsync();
        await Button("price float").ClickAsync();
        await ExpectReadingAsync(0.5f, "2005-02-01 00:00:00 UTC", "61");
        await Button("Add to dashboard").ClickAsync();
        await Field("Panel title").FillAsync("Price");
        await Field("Dashboard title").FillAsync("Stocks");
        await Button("Add panel").ClickAsync();
        await Expect(Page).ToHaveURLAsync(new Regex("page=dashboards"));
        await OpenInNewYorkAsync($"?page=dashboards&{Regex.Match(Page.Url, "tab=[^&]+").Value}");
        await ExpectReadingAsync(0.999f, "2010-03-01 00:00:00 UTC", "122");
        await Expect(TimeRange).ToHaveValueAsync(new Regex("^2000-01-01 "));

        await OpenInNewYorkAsync("?db=home&sql=1");
        await Button("Columns of monthly").ClickAsync();
        await Button("price float").ClickAsync();
        await ExpectReadingAsync(0.5f, "2005-02-01 00:00:00 UTC", "61");
    }

    private Task OpenInNewYorkAsync(string address) => OpenAsync($"{_server.Client.BaseAddress}{address}", new() { TimezoneId = "America/New_York" });

    private async Task OpenTablesAsync()
    {
        await OpenInNewYorkAsync("?db=home");
        await Button("Databases").ClickAsync();
    }

    private async Task ExpectReadingAsync(float x, string time, string value)
    {
        await Expect(Plot).ToBeVisibleAsync();
        await HoverAsync(x);
        await Expect(Tooltip).ToContainTextAsync(new Regex($"^{time}(?!-).*{value}"));
    }
}
