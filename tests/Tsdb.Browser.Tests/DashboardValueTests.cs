using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Tsdb.Browser.Tests;

public sealed class DashboardValueTests : DashboardServerTest
{
    private static readonly string[] Hosts = ["web (eu)", "a.b", "c++", "[x]"];

    // Each host has a power of 2, so that a sum tells which are selected. A pattern would also match web eu and a-b.
    protected override IEnumerable<string> Lines =>
    [
        .. Enumerable.Range(1, 2000).Select(i => Line($"power,room=a watts={(i == 777 ? 3000 : 100)}", i * 40)),
        .. Enumerable.Range(0, 30).Select(i => Line($"shop level={10 + i},sales=10", (30 - i) * 60)),
        .. Enumerable.Range(1, 2000).Select(i => Line($"mixed v={(i == 1 ? "\"unavailable\"" : i == 777 ? "840" : "7")},n={2 * i}i", i * 40)),
        .. Enumerable.Range(1, 6000).Select(i => Line($"meter,id=m{i % 600} kwh={(i == 1 ? 9000 : i == 599 ? 8000 : i % 100)}", 1 + (i / 600))),
        Line("edge value=1", 3600), Line("edge value=2", 60), Line("edge value=4", 0),
        .. Hosts.Concat(["web eu", "a-b", "$__interval"]).Select((host, i) =>
            Line($"load,site={(i < 2 ? "north" : "south")},host={host.Replace(" ", "\\ ", StringComparison.Ordinal)} value={1 << i}", 30)),
    ];

    [Test]
    public async Task Figures_AtAnyWidthAndRange_AreThoseOfTheSamples()
    {
        const string influx = "SELECT mean(watts) AS watts FROM power WHERE $timeFilter GROUP BY time($__interval), room";
        const string sql = "SELECT $__dateBin(time) AS time, room, avg(watts) AS watts FROM power WHERE $__timeFilter(time) GROUP BY 1, room ORDER BY 1";
        (string? Reduce, string Text)[] power = [("max", "3000"), ("sum", "202.9 k"), ("range", "2900"), ("first", "100"), (null, "100")];
        (string Reduce, string Text)[] level = [("mean", "24.5"), ("min", "10"), ("first", "10"), ("difference", "29")];
        await PutAsync("figures",
        [
            .. power.Select(one => Stat(influx, one.Reduce)), .. power.Select(one => Stat(sql, one.Reduce, language: "sql")),
            .. level.Select(one => Stat("shop_level", one.Reduce)), Stat("shop_sales", "sum"), Stat("sum(sum_over_time(shop_sales[$__interval]))", "sum"),
        ]);
        string[] expected = [.. power.Concat(power).Select(one => one.Text), .. level.Select(one => one.Text), "300", "300"];

        foreach ((int width, string range) in (ValueTuple<int, string>[])[(390, "1d"), (1280, "7d"), (1366, "1d"), (1920, "30d")])
        {
            await OpenAsync(UrlOf("figures", range), new() { ViewportSize = new() { Width = width, Height = 800 } });
            await Expect(Values).ToHaveTextAsync(expected);
        }

        await PutAsync("sums", [Stat("edge", "sum"), Stat("sum(shop_sales)", "sum")]);
        ExpectConsoleErrors("422");
        await OpenAsync(UrlOf("sums"));
        await Expect(Values).ToHaveTextAsync(["3"]); // with the sample at the start, and without that at the end
        await Expect(Page.Locator(".panel").Last).ToContainTextAsync("would count a sample at each step");
    }

    [Test]
    public async Task Figures_OfImportedAndHandWrittenMeans_AreThoseOfTheNumbers_UnlessAnIntervalIsStated()
    {
        const string means = "SELECT mean(v), mean(n) FROM mixed WHERE $timeFilter GROUP BY time($__interval) fill(none)";
        const string sql = "SELECT $__dateBin(time) AS time, avg(v) AS v FROM mixed WHERE $__timeFilter(time) GROUP BY 1 ORDER BY 1";
        const string mean = "7.417"; // of 840 and 1,998 times 7
        await PutAsync("mixed",
        [
            Stat(means, "max"), Stat(means, "mean"), Stat(means), Stat(sql, "max", language: "sql"), Stat(sql, "mean", language: "sql"),
            Stat(sql, "difference", language: "sql"), Stat(sql, language: "sql"), new { type = "gauge", reduce = "max", queries = Queries() },
            new { type = "table", reduce = "max", queries = Queries() },
        ]);
        await OpenAsync(UrlOf("mixed", "7d"));
        await Expect(Values).ToHaveTextAsync(["840", "4000", mean, "2001", "7", "2", "840", mean, "0", "7"]);
        await Expect(Page.Locator(".panel").Nth(7)).ToContainTextAsync(new Regex("840.*4000"));
        await Expect(Page.Locator(".panel").Nth(8)).ToContainTextAsync(new Regex("840.*4000"));

        const string stat = "'type': 'stat', 'maxDataPoints': 100, 'options': {'reduceOptions': {'calcs': ['max']}}, "
            + "'targets': [{'measurement': 'power', 'select': [[{'type': 'field', 'params': ['watts']}, {'type': 'mean'}]]}]";
        string grafana = $"{{'schemaVersion': 39, 'title': 'Peak', 'panels': [{{{stat}}}, {{{stat}, 'interval': '1h'}}]}}";
        using var body = new StringContent(grafana.Replace('\'', '"'));
        (await Client.PostAsync("/api/v1/dashboards", body)).EnsureSuccessStatusCode();
        await NavigateAsync(UrlOf("peak", "1d"));
        await Expect(Values).ToHaveTextAsync(["3000", "132.2"]); // the hour has 3,000 and 89 times 100

        static object[] Queries() => [new { query = means }];
    }

    [Test]
    public async Task Figures_OfMeansWhoseGapsAreFilled_AreThoseOfTheSamples()
    {
        const string means = "SELECT mean(watts) FROM power WHERE $timeFilter GROUP BY time($__interval)";
        const string sql = "SELECT date_bin_gapfill($__interval, time) AS time, locf(avg(watts)) AS watts FROM power WHERE $__timeFilter(time) GROUP BY 1";
        await PutAsync("filled",
        [
            Stat($"{means} fill(0)", "max"), Stat($"{means} fill(0)", "min"), Stat($"{means} fill(0)", "mean"), Stat($"{means} FILL( previous )", "sum"),
            Stat(sql, "max", language: "sql"), Stat(sql, "sum", language: "sql"),
        ]);
        await OpenAsync(UrlOf("filled", "7d"));
        await Expect(Values).ToHaveTextAsync(["3000", "100", "101.5", "202.9 k", "3000", "202.9 k"]);
    }

    [Test]
    public async Task Table_OfMoreRowsThanItShows_IsSortedAsAWhole_OrNotAtAll()
    {
        static object Table(string query) => new { type = "table", sortBy = "kwh", descending = true, queries = new[] { new { query, legend = "kwh" } } };
        await PutAsync("top", [Table("SELECT kwh FROM meter WHERE $timeFilter"), Table("meter_kwh")]);
        await OpenAsync(UrlOf("top", "2h"));
        ILocator rows = Page.Locator(".panel").First;
        await Expect(rows).ToContainTextAsync("Showing the first 5,000 of 6,000 rows");
        await Expect(rows.Locator("tbody tr").First).ToContainTextAsync("9000");
        await Expect(rows.Locator("tbody tr").Nth(1)).ToContainTextAsync("8000");

        // Only 500 of the 600 series are loaded.
        ILocator series = Page.Locator(".panel").Last;
        await Expect(series.Locator("tbody tr").First).ToBeVisibleAsync();
        await Expect(series.Locator("th[aria-sort], th button")).ToHaveCountAsync(0);
    }

    [Test]
    public async Task Windows_OfPromQl_CoverExactlyTheRange()
    {
        const string Count = "count_over_time(power_watts[$__interval])";
        await PutAsync("edges", [Stat("sum_over_time(edge[$__interval])", "sum"), Stat("sum_over_time(edge[$__range])"), Stat("edge")]);
        await PutAsync("counts", [Stat(Count, "sum"), Every("7m"), Every("1d")]);

        await OpenAsync(UrlOf("edges"));
        await Expect(Values).ToHaveTextAsync(["3", "3", "2"]);
        await NavigateAsync(UrlOf("counts", "10h7m41s"));
        await Expect(Values).ToHaveTextAsync(["911", "911", "911"]); // 36,461 s with a sample every 40 s

        static object Every(string interval) => new { type = "stat", reduce = "sum", interval, queries = new[] { new { query = Count } } };
    }

    [Test]
    public async Task Variables_WithPatternsAndMacrosAsValues_SelectExactlyThose()
    {
        await PutAsync(
            "text",
            [
                Stat("sum(load{host=~\"$one\"})"), Stat("sum(load{host=\"$some\"})"), Stat("load{site=\"$site\", host=\"$first\"}"),
                Stat("SELECT sum(value) FROM load WHERE host = '$tag'", language: "sql"),
            ],
            [
                new { name = "one", values = Hosts }, new { name = "some", values = Hosts, multiple = true }, new { name = "site", label = "site" },
                new { name = "first", label = "host", match = "load{site=\"$site\", host=~\"a.b\"}", @default = new[] { Hosts[1] } },
                new { name = "tag", label = "host" },
            ]);

        await OpenAsync(UrlOf("text") + "&var-tag=$__interval");
        await Expect(Values).ToHaveTextAsync(["1", "15", "2", "64"]);
        await NavigateAsync(UrlOf("text") + "&var-one=c%2B%2B&var-some=a.b&var-some=[x]&var-site=south&var-tag=a.b");
        await Expect(Values).ToHaveTextAsync(["4", "10", "32", "2"]);
    }

    [Test]
    public async Task Panel_WhileLoadingOrUnreachable_LooksOutdated()
    {
        await PutAsync("stale", [Stat("sum(load{site=\"$site\"})", title: "Load in $site")], [new { name = "site", label = "site" }]);
        await OpenAsync(UrlOf("stale"));
        await Expect(Values).ToHaveTextAsync("3");

        var released = new TaskCompletionSource();
        await Page.RouteAsync(ChartQueries, async route =>
        {
            await released.Task;
            await route.ContinueAsync();
        });
        await Page.Locator("button.variable").ClickAsync();
        await Button("south").ClickAsync();
        await Expect(Page.Locator(".panel-head")).ToContainTextAsync("Load in southLoading…");
        await Expect(Page.Locator(".panel-body.outdated")).ToHaveTextAsync("3");
        released.SetResult();
        await Expect(Page.Locator(".panel-body:not(.outdated)")).ToHaveTextAsync("124");

        ExpectConsoleErrors("ERR_INTERNET_DISCONNECTED");
        await Page.Context.SetOfflineAsync(true);
        await Button("Refresh").ClickAsync();
        await Expect(Page.Locator(".panel-notes")).ToContainTextAsync("Stale");
        await Expect(Page.Locator(".panel-body")).ToHaveCSSAsync("filter", new Regex("grayscale"));
        await Expect(Page.Locator(".panel-body.outdated")).ToHaveTextAsync("124");
        await CheckAppearanceAsync("dashboard-stale");
        await Page.Context.SetOfflineAsync(false);
        await Button("Refresh").ClickAsync();
        await Expect(Page.Locator(".panel-body:not(.outdated)")).ToHaveTextAsync("124");
    }

    [Test]
    public async Task Import_OfUnitsMacrosAndLabels_ConvertsOrNamesThem_AndCutsNoText()
    {
        const string grafana = """
            {'schemaVersion': 39, 'title': 'Units', 'templating': {'list': [
               {'name': 'h', 'label': 'Host', 'type': 'custom', 'query': 'Europe : web (eu),Rest : web.*'}]}, 'panels': [
              {'type': 'stat', 'targets': [{'expr': 'vector(39e9)'}], 'fieldConfig': {'defaults': {'unit': 'decbytes'}}},
              {'type': 'stat', 'targets': [{'expr': 'load{host=~`$h`}'}], 'fieldConfig': {'defaults': {'unit': 'bool_on_off'}}},
              {'type': 'stat', 'targets': [{'expr': 'vector(1700000000000)'}], 'gridPos': {'w': 3, 'h': 3},
               'fieldConfig': {'defaults': {'unit': 'dateTimeAsIso'}}},
              {'type': 'stat', 'targets': [{'expr': 'load{site=`north`} * 0 + 1700000000000'}], 'fieldConfig': {'defaults': {'unit': 'dateTimeAsIso'}}},
              {'type': 'timeseries', 'title': 'Start', 'targets': [{'expr': 'vector(${__from})'}],
               'fieldConfig': {'defaults': {'custom': {'drawStyle': 'bars'}}}}]}
            """;
        using var body = new StringContent(grafana.Replace('\'', '"'));
        using HttpResponseMessage response = await Client.PostAsync("/api/v1/dashboards", body);
        JsonNode imported = JsonNode.Parse(await response.Content.ReadAsStringAsync())!["data"]!;
        string[] skipped =
        [
            "Variable \"h\" shows its values in place of their labels.",
            "Variable \"h\": its values are text. Write ${h:raw} to use them as regular expressions.",
            "Variables show their names in place of their labels: h for \"Host\".",
            "Panel \"Start\": the variable ${__from} is not supported.",
        ];
        Assert.That(imported["skipped"]!.AsArray().Select(text => (string?)text), Is.EqualTo(skipped));
        Assert.That(imported["dashboard"]!["panels"]!.AsArray().Count(panel => (bool?)panel!["bars"] == true), Is.EqualTo(1));

        ExpectConsoleErrors("400");
        foreach (BrowserNewPageOptions size in (BrowserNewPageOptions[])[Laptop, Phone])
        {
            await OpenAsync(UrlOf("units"), size);
            await Expect(Values.Filter(new() { HasTextRegex = new Regex("^(39 GB|On|2023-11-14 22:13:20.*)$") })).ToHaveCountAsync(5);
            await WaitUntilAsync("[...document.querySelectorAll('.stats strong')].every(text => text.scrollWidth <= text.clientWidth)");
            await CheckAppearanceAsync($"dashboard-units-{size.ViewportSize!.Width}");
        }
    }
}
