using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>Finding, listing, counting and deleting data without a typed query, on a server of its own.</summary>
public sealed class BrowsingTests : WebPageTest
{
    private const long Start = 1577836800; // 2020-01-01
    private const long Day = 86_400;

    private TemporaryDirectory _directory;
    private ServerProcess _server;

    private ILocator FirstRow => Page.Locator("tbody tr[aria-rowindex='2'] td");

    /// <summary>Writes 120 rows for each of two sensors, an hour apart. The level is the number of the hour, plus 1,000 for the second sensor.</summary>
    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory.Path);
        await StoreAsync(
            from sensor in Enumerable.Range(0, 2)
            from hour in Enumerable.Range(0, 120)
            select $"air,sensor=s{sensor} level={(1000 * sensor) + hour},state=\"h{hour}\" {Start + (3600 * hour) + sensor}");
        await PostAsync("/api/v1/import/prometheus", "ALERTS{alertname=\"a\"} 1\nALERTS_FOR_STATE{alertname=\"a\"} 1\nload 1");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task StartPage_LeadsToTheRowsOfATable_WhichArePagedFilteredAndTranslated()
    {
        await OpenAsync(Address(""), new() { ViewportSize = new() { Width = 1366, Height = 800 } });
        await Expect(Button("Upload a file")).ToBeVisibleAsync();
        await Expect(Button("air in home")).ToBeVisibleAsync();
        await Expect(Page.Locator(".example code").First).ToBeVisibleAsync();
        await Expect(Page.Locator(".welcome")).Not.ToContainTextAsync(new Regex("ALERTS|air_level"));
        await Expect(Field("Search tables")).ToBeVisibleAsync();
        await CheckAppearanceAsync("browse-start");

        await Button("air").ClickAsync();
        await Expect(FirstRow).ToHaveTextAsync([new Regex("^2020-01-05 23:00:01"), new Regex("^1119$"), new Regex("^s1$"), new Regex("^h119$")]);
        await Button("Older rows").ClickAsync();
        await Expect(FirstRow.Nth(1)).ToHaveTextAsync("1069");
        await CheckAppearanceAsync("browse-rows");
        await Field("sensor").SelectOptionAsync("s0");
        await Expect(FirstRow.Nth(1)).ToHaveTextAsync("119");
        await Button("Older rows").ClickAsync();
        await ExpectTextAsync("Rows 101–120");
        await Expect(Button("Older rows")).ToBeDisabledAsync();
        await Button("SQL").ClickAsync();
        await Expect(FirstRow).ToHaveTextAsync([new Regex("^2020-01-01 19:00:00"), new Regex("^19$"), new Regex("^s0$"), new Regex("^h19$")]);
        await Button("SQL").ClickAsync();
        await Expect(FirstRow.Nth(1)).ToHaveTextAsync("19");

        await Button("state string").ClickAsync();
        await Expect(FirstRow).ToHaveTextAsync([new Regex("^2020-01-05 23:00:01"), new Regex("^s1$"), new Regex("^h119$")]);
        await Button("level float").ClickAsync();
        await Expect(Plot).ToHaveAccessibleNameAsync(new Regex("^Graph of 2 series"));
        await Button("SQL").ClickAsync();
        await Expect(Editor).ToContainTextAsync("avg(level)");
        await Expect(Page.Locator(".legend tbody td:last-child")).ToHaveTextAsync([new Regex(@"^1[,.]?1"), new Regex("^119$")]);
    }

    [Test]
    public async Task FieldWithNumbersAndStrings_IsListedGraphedTranslatedAndCounted()
    {
        string[] values = ["840", "\"unavailable\"", "7", "\"unavailable\""];
        await StoreAsync(values.Select((value, i) => $"plug,room=a watts={value} {Start + (3600 * i)}"));
        await OpenAsync(Address("?db=home&sql=1"));
        await Button("plug").ClickAsync();
        await Expect(Rows).ToContainTextAsync(["unavailable", "7", "unavailable", "840"]);
        await Button("Delete from plug").ClickAsync();
        await Expect(Button("Delete 4 rows")).ToBeVisibleAsync();
        await Button("Close").ClickAsync();
        await Button("watts float").ClickAsync();
        await Expect(Page.Locator(".legend tbody td:nth-last-child(-n+4)")).ToHaveTextAsync(["7", "423.5", "840", "7"]);

        const string means = "SELECT mean(watts), last(watts) FROM plug WHERE room =~ /a/ AND site != 'x' AND $timeFilter GROUP BY time(1d), room fill(none)";
        await StoreAsync([$"plug,room=a,site=x watts=1000 {Start}"]);
        await NavigateAsync($"?db=home&view=table&range=1d&end=2020-01-02T00:00:00Z&query={Uri.EscapeDataString(means)}");
        await Expect(Rows).ToContainTextAsync(["423.5"]);
        await Button("SQL").ClickAsync();
        await Expect(Editor).ToContainTextAsync("date_bin");
        await Expect(FirstRow).ToHaveTextAsync([new Regex("^2020-01-01"), new Regex("^a$"), new Regex(@"^423\.5$"), new Regex("^7$")]);

        await NavigateAsync("?db=home&query=SELECT spread(watts) FROM plug WHERE $timeFilter GROUP BY time(1d)");
        await Expect(Editor).ToContainTextAsync("spread");
        await Button("SQL").ClickAsync();
        await Expect(Button("SQL")).ToHaveAttributeAsync("aria-pressed", "true");
        await Expect(Editor).Not.ToContainTextAsync("spread");
        await Button("SQL").ClickAsync();
        await Button("History").ClickAsync();
        await Expect(Page.GetByText("SELECT spread(watts)")).ToBeVisibleAsync();
    }

    [Test]
    public async Task Phone_RowsInSql_HaveNoCoveredColumnAndOneRowOfTools()
    {
        await OpenAsync(Address("?sql=1"), Phone);
        await Button("air in home").ClickAsync();
        await Expect(FirstRow.Nth(1)).ToHaveTextAsync("1119");
        await Expect(Page.Locator("label", new() { HasText = "Database" })).ToBeVisibleAsync();
        await Expect(Field("sensor")).ToBeVisibleAsync();
        await CheckAppearanceAsync("browse-phone");
        await Expect(FirstRow.Last).ToHaveCSSAsync("right", "auto");
        Assert.That((await Page.Locator(".toolbar").BoundingBoxAsync())!.Height, Is.LessThan(60));

        await Button("Browse").ClickAsync();
        await Button("Columns of air").ClickAsync();
        await CheckAppearanceAsync("browse-phone-list");
        await Button("level float").ClickAsync();
        await Expect(Plot).ToBeVisibleAsync();
        Assert.That((await Page.Locator(".toolbar").BoundingBoxAsync())!.Height, Is.LessThan(60));
    }

    [Test]
    public async Task Deletion_OfAYearADayOrASensor_RemovesTheCountedRows_AndThePageFollows()
    {
        // Each sensor has a row at midnight on the last 2 days of 2019 and the first 3 of 2020.
        await StoreAsync(from sensor in "ab" from day in Enumerable.Range(-2, 5) select $"door,sensor={sensor} open=1 {Start + (Day * day)}");
        await OpenAsync(Address("?db=home"));
        await Button("door").ClickAsync();
        await Expect(Status).ToContainTextAsync("10 rows");

        await ChooseAsync("202");
        await Expect(Dialog).ToContainTextAsync("Enter a year");
        await Field("Time range to delete").FillAsync("2019");
        await ConfirmAsync("4 rows", left: 6);
        await ChooseAsync("2020-01-02");
        await ConfirmAsync("2 rows", left: 4);
        await ChooseAsync("");
        await Dialog.GetByLabel("sensor").SelectOptionAsync("b");
        await Expect(Button("Delete 2 rows")).ToBeVisibleAsync();
        await CheckAppearanceAsync("browse-delete");
        await ConfirmAsync("2 rows", left: 2);

        // A row among the counted ones needs a new confirmation, and one after them stays.
        await ChooseAsync("");
        await Expect(Button("Delete 2 rows")).ToBeVisibleAsync();
        await StoreAsync([$"door,sensor=a open=1 {Start + Day}"]);
        await Button("Delete 2 rows").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("Nothing was deleted");
        await Expect(Button("Delete 3 rows")).ToBeVisibleAsync();
        await StoreAsync([$"door,sensor=a open=1 {Start + (2 * Day)}"], nanoseconds: 1);
        await ConfirmAsync("3 rows", left: 1);

        await ChooseAsync("");
        await Button("Delete 1 row").ClickAsync();
        await Expect(Button("door")).ToHaveCountAsync(0);
        await ExpectTextAsync("No data");

        async Task ChooseAsync(string period)
        {
            await Button("Delete from door").ClickAsync();
            await Field("Time range to delete").FillAsync(period);
        }

        async Task ConfirmAsync(string rows, int left)
        {
            await Button($"Delete {rows}").ClickAsync();
            await Expect(Dialog).ToHaveCountAsync(0);
            await Expect(Status).ToContainTextAsync(new Regex($"^{left} row"));
            await Expect(Page.Locator(".names")).ToContainTextAsync(new Regex($"door{left} (rows from|row on)"));
            string count = await _server.Client.GetStringAsync("/api/v3/query_sql?db=home&q=SELECT count(*) AS n FROM door");
            Assert.That((int)JsonNode.Parse(count)![0]!["n"]!, Is.EqualTo(left));
        }
    }

    [Test]
    public async Task Cardinality_OfAMetricWithManySeries_CountsAllOfThem()
    {
        await StoreAsync(Enumerable.Range(0, 12_500).Select(i => $"hits,{(i < 10_000 ? $"app=billing,user={i}" : $"app=web,request_id={i}")} n=1 {Start}"));
        await OpenAsync(Address("?page=cardinality&match=hits_n"));
        await ExpectTextAsync("12,500 series");
        await Expect(Field("app").Locator("li")).ToHaveTextAsync(["billing10,00080.0 %", "web2,50020.0 %"]);
        await Expect(Field("request_id")).ToContainTextAsync("2,500 values");
        await Expect(Page.Locator("h2 a")).ToHaveTextAsync("Cardinality");
    }

    [Test]
    public async Task Cardinality_OfAJobOnADay_IsComparedWithTheDayBefore()
    {
        IEnumerable<string> Lines(string metric, string job, int count, long time) =>
            Enumerable.Range(0, count).Select(i => $"{metric}{{job=\"{job}\",session=\"{i}\"}} 1 {time}000");
        string[] lines =
        [
            .. Lines("carts", "shop", 5, Start), .. Lines("carts", "shop", 30, Start + Day), .. Lines("orders", "shop", 12, Start),
            .. Lines("orders", "shop", 10, Start + Day), .. Lines("queue", "mail", 50, Start + Day),
        ];
        await PostAsync("/api/v1/import/prometheus", string.Join('\n', lines));
        await OpenAsync(Address("?page=cardinality"), new() { ViewportSize = new() { Width = 1366, Height = 800 } });

        await Field("Job").SelectOptionAsync("shop");
        await Expect(Field("Selector")).ToHaveValueAsync("{job=\"shop\"}");
        await Field("Day (UTC)").FillAsync("2020-01-02");
        await ExpectTextAsync("40 series on 2020-01-02, and 17 on the day before (+23)");
        await Expect(Field("metric").Locator("li")).ToHaveTextAsync(["carts30+2575.0 %", "orders10−225.0 %"]);
        await Expect(Field("session")).ToContainTextAsync("30 values (+18)");
        await CheckAppearanceAsync("cardinality-day");

        await OpenAsync(Page.Url, Phone);
        await Field("Selector").FillAsync("queue");
        await Field("Selector").PressAsync("Enter");
        await ExpectTextAsync("50 series on 2020-01-02, and 0 on the day before (+50)");
        await CheckAppearanceAsync("cardinality-day-phone");
        await Button("Graph these series").ClickAsync();
        await Expect(Page).ToHaveURLAsync(new Regex("queue.*&range=1d&end=2020-01-02T00:00:00Z")); // the graph ends at the last sample
    }

    [Test]
    public async Task Connect_ShowsSamplesOnlyForTheirSender_AndTheCommandsOfTheReadme()
    {
        await PostAsync("/api/v1/import/prometheus", "up{job=\"a\"} 1\nscrape_series_added{job=\"a\"} 1\ndotnet_scraped{job=\"a\"} 1");
        await OpenAsync(Address("?page=connect&tab=prometheus"));
        await Expect(Button("Graph up")).ToBeVisibleAsync();

        // Each client then gets a series of its own, and must list nothing else.
        await PostAsync("/api/v1/import/prometheus", "scrape_response_size_bytes{job=\"b\"} 1\nup{job=\"b\"} 1\ndotnet_pushed{job=\"c\"} 1");
        await Link("vmagent").ClickAsync();
        await Expect(Page.Locator(".ingest-status button")).ToHaveTextAsync(["Graph scrape_response_size_bytes"]);
        await Link("OpenTelemetry in .NET").ClickAsync();
        await Expect(Page.Locator(".ingest-status button")).ToHaveTextAsync(["Graph dotnet_pushed"]);

        // Without the job of Prometheus, the series of vmagent must not count for it.
        await PostAsync("/api/v1/admin/tsdb/delete_series?match[]={job='a'}", "");
        IResponse found = await Page.RunAndWaitForResponseAsync(
            () => Link("Prometheus").ClickAsync(), response => response.Url.Contains("__name__/values?match%5B%5D=up", StringComparison.Ordinal));
        Assert.That(await found.TextAsync(), Does.Contain("\"data\":[]"));

        await Link(".NET client").ClickAsync();
        IEnumerable<string> commands = (await File.ReadAllLinesAsync(Path.Combine(RepositoryPaths.Root, "README.md")))
            .SkipWhile(line => !line.StartsWith("$ dotnet pack src/Tsdb.Embedded", StringComparison.Ordinal))
            .TakeWhile(line => line.StartsWith('$'))
            .Select(line => line[2..].Replace("Tsdb.Embedded", "Tsdb.Client", StringComparison.Ordinal));
        await Expect(Page.Locator("pre").First).ToHaveTextAsync(string.Join('\n', commands));
    }

    private string Address(string search) => new Uri(_server.Client.BaseAddress!, search).AbsoluteUri;

    /// <summary>Writes lines whose times are seconds, plus some nanoseconds.</summary>
    private Task StoreAsync(IEnumerable<string> lines, int nanoseconds = 0) =>
        PostAsync("/write?db=home", string.Join('\n', lines.Select(line => $"{line}{nanoseconds:D9}")));

    private async Task PostAsync(string path, string body)
    {
        using var content = new StringContent(body);
        (await _server.Client.PostAsync(path, content)).EnsureSuccessStatusCode();
    }
}
