using System.Text.RegularExpressions;

namespace Tsdb.Browser.Tests;

public sealed class InfluxTests : WebPageTest
{
    private const long EndSeconds = 1795517700; // the end of HalfHour

    private const string Grafana = """
        {"schemaVersion": 39, "title": "Plant",
         "templating": {"list": [
           {"name": "site", "type": "query", "query": "SHOW TAG VALUES FROM pump WITH KEY = site"},
           {"name": "pipe", "type": "query", "query": "SHOW TAG VALUES WITH KEY = pipe WHERE site =~ /^$site$/", "regex": "/^[^x]+$/", "includeAll": true}]},
         "panels": [
           {"type": "graph", "title": "Flow in $pipe", "repeat": "pipe", "targets": [{
             "measurement": "pump", "alias": "$tag_site $col", "select": [[{"type": "field", "params": ["flow"]}, {"type": "max"}]],
             "tags": [{"key": "site", "value": "/^$site$/"}, {"key": "pipe", "value": "/^$pipe$/"}],
             "groupBy": [{"type": "time", "params": ["$__interval"]}, {"type": "tag", "params": ["site"]}]}]},
           {"type": "stat", "title": "Intervals", "interval": "10m", "targets": [{"rawQuery": true,
             "query": "SELECT count(flow) FROM pump WHERE site = '$site' AND pipe = '$pipe' AND $timeFilter GROUP BY time($interval) fill(none)"}]},
           {"type": "stat", "title": "State", "targets": [{"rawQuery": true, "query": "SELECT last(state) FROM pump"}]},
           {"type": "table", "title": "Pumps", "targets": [
             {"rawQuery": true, "query": "SELECT max(flow), last(state) FROM pump WHERE site = '$site' AND $timeFilter GROUP BY pipe"},
             {"rawQuery": true, "query": "SELECT count(flow) FROM pump WHERE site = '$site' AND $timeFilter GROUP BY pipe"}]},
           {"type": "stat", "title": "Other", "targets": [{"refId": "A", "query": "from(bucket: \"b\") |> last()"}]}]}
        """;

    /// <summary>Writes a row every 10 s, with one peak and one dip that are not at any step of a graph.</summary>
    [OneTimeSetUp]
    public static async Task WritePumpsAsync()
    {
        IEnumerable<string> lines =
            from series in (string[])["site=a.1,pipe=/in", "site=a.1,pipe=/out", "site=a.1,pipe=x", "site=ab1,pipe=/in"]
            from row in Enumerable.Range(0, 180)
            select $"pump,{series} flow={row switch { 100 => 97, 101 => -13, _ => 6 }},state=\"on\" {EndSeconds - 1797 + (10 * row)}";
        using var content = new StringContent(string.Join('\n', lines));
        (await SampleServer.Process.Client.PostAsync("/write?db=works&precision=s", content)).EnsureSuccessStatusCode();
        using var other = new StringContent("valve open=1 0");
        (await SampleServer.Process.Client.PostAsync("/write?db=annex", other)).EnsureSuccessStatusCode();
    }

    [OneTimeTearDown]
    public static async Task DropPumpsAsync() =>
        (await SampleServer.Process.Client.PostAsync("/query?q=DROP DATABASE works; DROP DATABASE annex", null)).EnsureSuccessStatusCode();

    [Test]
    public async Task Legend_OfThinnedSeries_HasTheFiguresOfTheData()
    {
        await OpenAsync("?query=SELECT mag FROM earthquake&db=tsdb");
        await Expect(Rows.Locator("td:nth-last-child(2)")).ToHaveTextAsync("6.4");
        await Expect(Page.Locator(".metric-details")).ToHaveCountAsync(0);

        await NavigateAsync("?query=pump_flow{site=\"ab1\"}&step=5m" + HalfHour);
        await Expect(Rows.Locator("td:nth-last-child(-n+4)")).ToHaveTextAsync(["-13", "6.4", "97", "6"]);
        await Expect(Status).ToContainTextAsync("thinned, with extremes");
    }

    [Test]
    public async Task QueryPage_BrowsesAndCompletesTheSchema_AndAddsAPanel()
    {
        await OpenAsync("?range=30m");
        await Button("Databases").ClickAsync();
        await Button("works").ClickAsync();
        await Button("pump").ClickAsync();
        await Button("site tag").ClickAsync();
        await Expect(Button("ab1")).ToBeVisibleAsync();
        await Button("flow float").ClickAsync();
        await Expect(Rows).ToHaveCountAsync(4);
        await CheckAppearanceAsync("influxql-schema");

        await WriteAsync("SELECT max(flow) FROM");
        await CompleteAsync(" p", "pump");
        await CompleteAsync(" WHERE pi", "pipe");
        await CompleteAsync(" = '/", "/in", "/out");
        await Expect(Editor).ToHaveTextAsync("SELECT max(flow) FROM pump WHERE pipe = '/in'");
        await Editor.PressAsync("Enter");
        await Expect(Status).ToContainTextAsync("1 row ");
        await Link("Table").ClickAsync();
        await Button("Add to dashboard").ClickAsync();
        await Field("Panel title").FillAsync("Peak");
        await Field("Dashboard title").FillAsync("Pumps");
        await Button("Add panel").ClickAsync();
        await Expect(Page.Locator(".panel tbody td").Last).ToHaveTextAsync("97");
        await Expect(Field("Database")).ToHaveValueAsync("works");

        await Button("Edit").ClickAsync();
        await Button("Add panel").ClickAsync();
        await Field("Table").SelectOptionAsync("pump");
        await Field("Field to show").SelectOptionAsync("flow");
        await Field("Type").SelectOptionAsync("stat");
        await Field("Unit").SelectOptionAsync("suffix:kWh");
        await Expect(Dialog.Locator(".stats strong")).ToHaveTextAsync(Enumerable.Repeat("6 kWh", 4));
        await Expect(Field("Title")).ToHaveValueAsync("flow");
        await CheckAppearanceAsync("influxql-field-picker");
    }

    [Test]
    public async Task Dashboard_ImportedFromGrafana_FindsItsDatabaseAndFollowsItsVariables()
    {
        using var content = new StringContent(Grafana);
        (await SampleServer.Process.Client.PostAsync("/api/v1/dashboards", content)).EnsureSuccessStatusCode();

        await OpenAsync("?page=dashboards&tab=plant" + HalfHour);
        await Expect(Field("Database")).ToHaveValueAsync("works");
        await Expect(Page.Locator(".panel h3")).ToHaveTextAsync(["Flow in /in", "Flow in /out", "Intervals", "State", "Pumps", "Other"]);
        await Expect(Page.Locator(".panel-legend button")).ToHaveTextAsync(["a.1 max", "a.1 max"]);
        await Expect(Page.Locator(".stats strong")).ToHaveTextAsync(["60", "on"]); // 2 pipes in the last 5 min
        await Expect(Rows).ToHaveTextAsync([new Regex("/in97on180$"), new Regex("/out97on180$"), new Regex("x97on180$")]);
        await Expect(Page.Locator(".panel").Last).ToContainTextAsync("Flux is not supported");
        await CheckAppearanceAsync("influxql-dashboard");

        await Page.Locator("button.variable").First.ClickAsync();
        await Button("ab1").ClickAsync();
        await Expect(Page.Locator(".panel-legend button")).ToHaveTextAsync(["ab1 max"]);
        await Field("Database").SelectOptionAsync("annex");
        await Expect(Page.Locator(".panel").First).ToContainTextAsync("No data");
    }

    private async Task CompleteAsync(string typed, params string[] offered)
    {
        await Editor.PressSequentiallyAsync(typed);
        await Expect(Suggestions).ToHaveTextAsync(offered);
        await Editor.PressAsync("Tab");
    }
}
