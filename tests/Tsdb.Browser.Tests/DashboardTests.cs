using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.Browser.Tests;

public sealed class DashboardTests : WebPageTest
{
    private const string Hostile = "<img src=x onerror=alert(1)><script>alert(2)</script>";

    private ILocator Titles => Page.Locator(".panels .panel h3");

    private ILocator Legends => Page.Locator(".panels .panel-legend button");

    [Test]
    public async Task TimeRange_OldGraphAddedToALiveDashboard_IsAskedForAndCanBeFixedAndReleased()
    {
        await PutAsync("period", new { formatVersion = 1, title = "Period", panels = Array.Empty<object>() });
        await OpenAsync(CpuQuery);
        await Button("Add to dashboard").ClickAsync();
        await Field("Panel title").FillAsync("CPU");
        await Field("Dashboard").SelectOptionAsync("period");
        await Expect(Dialog.Locator("select:invalid")).ToHaveCountAsync(1);
        await Field("The dashboard opens with").SelectOptionAsync("0");
        await Button("Add panel").ClickAsync();
        await Button("Edit").ClickAsync();
        await Button("Settings").ClickAsync();
        await Expect(Field("Default time range")).ToHaveValueAsync(new Regex("^2026-11-24 10:25 to 20"));
        await Button("Use the current time range").ClickAsync();
        await CheckAppearanceAsync("dashboard-settings");
        await SaveAndReopenAsync();
        await Expect(TimeRange).ToHaveValueAsync("2026-11-24 10:25 to 10:55");

        await Button("Edit").ClickAsync();
        await Button("Settings").ClickAsync();
        await Field("Default time range").FillAsync("2h");
        await SaveAndReopenAsync();
        await Expect(TimeRange).ToHaveValueAsync("last 2h");

        async Task SaveAndReopenAsync()
        {
            await Button("Apply").ClickAsync();
            await Button("Save").ClickAsync();
            await Expect(Button("Edit")).ToBeVisibleAsync();
            await OpenAsync("?page=dashboards&tab=period");
        }
    }

    [Test]
    public async Task Dashboard_AddedFromQueryPage_IsEditedSavedExportedAndDeleted()
    {
        await OpenAsync(CpuQuery);
        await Button("Add to dashboard").ClickAsync();
        await Field("Panel title").FillAsync("CPU");
        await Field("Dashboard title").FillAsync("Journey");
        await Button("Add panel").ClickAsync();
        await Expect(Legends).ToHaveCountAsync(16);

        await Button("Edit").ClickAsync();
        await Button("Settings").ClickAsync();
        await Button("Add variable").ClickAsync();
        await Field("Name").FillAsync("mode");
        await Field("Label").FillAsync("mode");
        await Button("Apply").ClickAsync();
        await Button("Add panel").ClickAsync();
        await Field("Title").FillAsync("In $mode");
        await Field("Type").SelectOptionAsync("stat");
        await WriteAsync("count(node_cpu_seconds_total{mode=\"$mode\"}) * 1024");
        await Field("Unit").SelectOptionAsync("bytes");
        await Expect(Dialog.Locator(".stats")).ToHaveTextAsync("2 KiB");
        await CheckAppearanceAsync("dashboard-panel-dialog");
        await Button("Apply").ClickAsync();

        await Button("Move In $mode").DragToAsync(Page.Locator(".cell").First);
        await Expect(Titles).ToHaveTextAsync(["In idle", "CPU"]);
        await Button("Resize In $mode").PressAsync("ArrowLeft");
        await CheckAppearanceAsync("dashboard-editing");
        await Button("Save").ClickAsync();
        await Expect(Button("Edit")).ToBeVisibleAsync();
        await Page.Locator("button.variable").ClickAsync();
        await Button("user").ClickAsync();
        await Page.ReloadAsync();
        await Expect(Titles).ToHaveTextAsync(["In user", "CPU"]);

        await DragAsync(1 / 3f, 2 / 3f);
        await Expect(Page).ToHaveURLAsync(new Regex("range=10m.*var-mode=user"));
        await Button("Dashboard actions").ClickAsync();
        IDownload export = await Page.RunAndWaitForDownloadAsync(() => Button("Export JSON").ClickAsync());
        Assert.That(await File.ReadAllTextAsync(await export.PathAsync()), Does.Contain("\"width\": 11"));

        await Button("Edit").ClickAsync();
        await Button("Actions for CPU").ClickAsync();
        await Button("Remove").ClickAsync();
        await PutAsync("journey", new { formatVersion = 1, title = "By another user", panels = Array.Empty<object>() });
        ExpectConsoleErrors("409");
        await Button("Save").ClickAsync();
        await Expect(Notice).ToContainTextAsync("was changed after you loaded it");
        await Button("Discard").ClickAsync();
        await Button("Discard changes").ClickAsync();
        await Expect(Page.Locator(".dashboard-head > h2")).ToContainTextAsync("By another user");

        await Button("Dashboard actions").ClickAsync();
        await Button("Delete").ClickAsync();
        await Button("Delete dashboard").ClickAsync();
        await Expect(Link("Node exporter")).ToBeVisibleAsync();
        await Expect(Link("By another user")).ToHaveCountAsync(0);
        await Expect(Link("ASP.NET Core")).ToHaveCountAsync(0);
        await CheckAppearanceAsync("dashboard-list");
    }

    [Test]
    public async Task Import_OfEachPanelTypeWithHtml_StaysTextAndIsAccessibleInEachLayout()
    {
        const string buckets = "sum by (le) (rate(prometheus_http_request_duration_seconds_bucket[$__rate_interval]))";
        const string cpu = $"label_replace(sum by (mode) (rate(node_cpu_seconds_total[$__rate_interval])), 'html', '$v', '', '')";
        string grafana = JsonSerializer.Serialize(new
        {
            schemaVersion = 39,
            title = Hostile,
            description = Hostile,
            templating = new { list = new[] { new { name = "v", type = "custom", query = Hostile } } },
            panels = ((string[])["row", "timeseries", "stat", "table", "heatmap", Hostile]).Select(type => new
            {
                type,
                title = Hostile,
                description = Hostile,
                targets = new[] { new { expr = type == "heatmap" ? buckets : cpu, instant = type == "table", legendFormat = "{{html}} <b>{{mode}}</b>" } },
            }),
        });
        await OpenAsync("?page=dashboards");
        await Button("Import").ClickAsync();
        await Field("Or paste its JSON").FillAsync(grafana);
        await Button("Import dashboard").ClickAsync();
        await Expect(Dialog.Locator("li")).ToHaveTextAsync($"Panel \"{Hostile}\" is empty: the type {Hostile} is not supported.");
        await Expect(Page.Locator("main :is(img, script, b)")).ToHaveCountAsync(0);
        await Dialog.GetByRole(AriaRole.Link).ClickAsync();
        await TimeRange.FillAsync("2026-11-24 10:30 to 10:50");
        await TimeRange.PressAsync("Enter");

        await Expect(Legends.First).ToHaveTextAsync($"{Hostile} <b>idle</b>");
        await Expect(Page.Locator(".stats bdi").First).ToHaveTextAsync($"{Hostile} <b>idle</b>");
        await Expect(Rows.First).ToContainTextAsync(Hostile);
        await Expect(Plot).ToHaveCountAsync(2);
        await Plot.First.HoverAsync();
        await Expect(Tooltip).ToContainTextAsync(Hostile);
        await Expect(Page.Locator(".cursor")).ToHaveCountAsync(2);
        await Expect(Page.Locator("main :is(img, script, b)")).ToHaveCountAsync(0);
        await CheckAppearanceAsync("light-dashboard");
        await Button("Dark theme").ClickAsync();
        await CheckAppearanceAsync("dark-dashboard");
        await OpenAsync(Page.Url, Phone);
        await Expect(Plot).ToHaveCountAsync(2);
        await CheckAppearanceAsync("phone-dashboard");
    }

    [Test]
    public async Task Import_WithThresholdsOverridesAndAJoin_ShowsThemAndKeepsThemWhenEdited()
    {
        const string steps = "'thresholds': {'steps': [{'color': 'green'}, {'color': 'red', 'value': 80}]}";
        const string host = "label_replace(vector(90), `host`, `a`, ``, ``)";
        const string grafana = $$$"""
            {'schemaVersion': 39, 'title': 'Options', 'panels': [
              {'type': 'gauge', 'title': 'Load', 'timeShift': '1d', 'targets': [{'expr': 'vector(90)'}],
               'fieldConfig': {'defaults': {'unit': 'percent', {{{steps}}} }} },
              {'type': 'bargauge', 'title': 'Pump', 'targets': [{'expr': 'vector(1)'}],
               'fieldConfig': {'defaults': {'max': 4, 'mappings': [{'type': 1, 'value': '1', 'text': 'Slow'}]}} },
              {'type': 'graph', 'title': 'Flow', 'yaxes': [{'format': 'Bps'}, {'format': 'percent'}], 'seriesOverrides': [{'alias': 'Full', 'yaxis': 2}],
               'targets': [{'expr': 'vector(2048)', 'legendFormat': 'In'}, {'expr': 'vector(40)', 'legendFormat': 'Full'}]},
              {'type': 'table', 'title': 'Hosts', 'targets': [
                 {'expr': 'label_replace({{{host}}}, `os`, `linux`, ``, ``)', 'refId': 'A', 'format': 'table', 'instant': true},
                 {'expr': '{{{host}}} or label_replace(vector(2048), `host`, `b`, ``, ``)', 'refId': 'C', 'format': 'table', 'instant': true}],
               'options': {'sortBy': [{'displayName': 'RAM', 'desc': true}]},
               'transformations': [{'id': 'merge'}, {'id': 'organize', 'options': {'excludeByName': {'Value #A': true}, 'renameByName': {'Value #C': 'RAM'}} }],
               'fieldConfig': {'overrides': [{'matcher': {'id': 'byName', 'options': 'RAM'}, 'properties': [{'id': 'unit', 'value': 'kbytes'}]}]}}]}
            """;
        await PutAsync("options", JsonElement.Parse(grafana.Replace('\'', '"')));
        await OpenAsync("?page=dashboards&tab=options");

        ILocator gauge = Page.Locator(".panels .gauges text");
        await Expect(gauge).ToHaveTextAsync("90 %");
        await Expect(gauge).ToHaveAttributeAsync("style", new Regex("--red"));
        await Expect(Page.Locator(".panel-notes")).ToHaveTextAsync("It shows the dashboard's time range, not its own.");
        await Expect(Page.Locator(".bar-gauges")).ToHaveTextAsync("Slow");
        await Expect(Page.Locator(".bar-gauges .level")).ToHaveAttributeAsync("style", new Regex("width: 25%"));
        await Expect(Legends).ToHaveTextAsync(["In", "Full(right)"]);
        await Expect(Rows).ToHaveTextAsync(["b2 MiB", "alinux90 KiB"]);
        await CheckAppearanceAsync("dashboard-options");

        await Button("Edit").ClickAsync();
        await Button("Actions for Load").ClickAsync();
        await Page.Locator(".menu").GetByText("Edit").ClickAsync();
        await Dialog.GetByText("Thresholds, mappings and overrides").ClickAsync();
        await Field("From").Last.FillAsync("95");
        await Field("Keep the warnings of the import").UncheckAsync();
        await CheckAppearanceAsync("dashboard-thresholds");
        await Button("Apply").ClickAsync();
        await Button("Save").ClickAsync();
        await Expect(Button("Edit")).ToBeVisibleAsync();
        await Page.ReloadAsync();
        await Expect(gauge).ToHaveAttributeAsync("style", new Regex("--green"));
        await Expect(Page.Locator(".panel-notes")).ToHaveCountAsync(0);
        await Expect(Rows).ToHaveTextAsync(["b2 MiB", "alinux90 KiB"]);
    }

    [Test]
    public async Task Refresh_WithOneSamplePerMinute_ShowsRatesAndNewSamples()
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await SampleServer.WriteAsync($"orders_total value=0 {now - 125}000000000\norders_total value=120 {now - 65}000000000");
        object[] panels = [new { type = "stat", title = "Orders", queries = new[] { new { query = "irate(orders_total[$__rate_interval])" } } }];
        await PutAsync("live", new { formatVersion = 1, title = "Live", range = "15m", refresh = "1s", panels });

        await OpenAsync("?page=dashboards&tab=live");

        await Expect(Page.Locator(".stats")).ToHaveTextAsync("2/s");
        await Expect(Page).ToHaveURLAsync(new Regex("range=15m&live=1s"));
        await SampleServer.WriteAsync($"orders_total value=420 {now - 5}000000000");
        await Expect(Page.Locator(".stats")).ToHaveTextAsync("5/s");
        await ClosePageAsync();
        (await SampleServer.Process.Client.PostAsync("/api/v1/admin/tsdb/delete_series?match[]=orders_total", null)).EnsureSuccessStatusCode();
    }

    /// <summary>Creates a dashboard, or replaces its present version.</summary>
    private static async Task PutAsync(string id, object dashboard)
    {
        HttpClient client = SampleServer.Process.Client;
        using HttpResponseMessage present = await client.GetAsync($"/api/v1/dashboards/{id}");
        string version = Regex.Match(await present.Content.ReadAsStringAsync(), "\"version\":\"(\\w+)").Groups[1].Value;
        (await client.PutAsync($"/api/v1/dashboards/{id}?version={version}", new StringContent(JsonSerializer.Serialize(dashboard)))).EnsureSuccessStatusCode();
    }
}
