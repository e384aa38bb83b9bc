using System.Net;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>The alerts of charts, judged by the rules and alerts that the server lists, and by its notifications.</summary>
public sealed class EditAlertTests : WebPageTest
{
    private const string Ruler = "/prometheus/config/v1/rules/charts";

    private const string Dashboard = """
        {"formatVersion":3,"title":"d","database":"home",
         "variables":[{"name":"room","label":"room","match":"cold","multiple":true},{"name":"some","values":["a"],"multiple":true}],
         "panels":[
          {"type":"timeseries","title":"Tenths","unit":"suffix:°C","scale":0.1,"queries":[{"query":"cold{room=~\"$room\"}"}]},
          {"type":"timeseries","title":"Influx","queries":[{"query":"SELECT value FROM cold WHERE room =~ /^$room$/ AND room <> 'b' AND $timeFilter"}]},
          {"type":"stat","title":"Total","reduce":"sum","queries":[{"query":"SELECT value FROM cold WHERE $timeFilter"}]},
          {"type":"timeseries","title":"Some","queries":[{"query":"sum(cold{room=~\"$some\"})"}]}]}
        """;

    private static BrowserNewPageOptions Laptop => new() { ViewportSize = new() { Width = 1366, Height = 800 } };

    [Test]
    public async Task Edit_AlertOfPromQlChart_KeepsItsNameAndConflictsWithOtherChanges()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory.Path, "--rules-api");
        await WriteAsync(server, "a", -2);
        await OpenAsync($"{server.Client.BaseAddress}?query=cold", Laptop);
        ExpectConsoleErrors("409");
        await Expect(Plot).ToBeVisibleAsync();
        await Button("Create alert").ClickAsync();
        await SaveAsync("Threshold", "-10");
        await ServerAlerts.ExpectAsync(server, "cold is too high: cold is above -10: -2");

        await Button("Edit cold is too high").ClickAsync();
        await Field("Threshold").FillAsync("-15");
        await Expect(Dialog).ToContainTextAsync("Would have fired 1 time");
        await CheckAppearanceAsync("alert-threshold");
        await SaveAsync("Threshold", "-15");
        await ServerAlerts.ExpectAsync(server, "cold is too high: cold is above -15: -2");
        JsonNode group = (await ServerAlerts.GroupsAsync(server)).Single();
        Assert.That((string?)group["name"], Is.EqualTo("cold is too high"));

        // A client that names no version, as mimirtool, replaces the group while the dialog is open.
        string path = $"{Ruler}/cold is too high";
        string theirs = (await server.Client.GetStringAsync(path)).Replace("10000ms", "1s", StringComparison.Ordinal);
        await Button("Edit cold is too high").ClickAsync();
        await Field("Threshold").FillAsync("-20");
        Assert.That(await PostAsync(server, Ruler, theirs), Is.EqualTo(HttpStatusCode.Accepted));
        await ExpectConflictAsync();
        await CheckAppearanceAsync("alert-conflict");
        Assert.That((await server.Client.DeleteAsync($"{path}?version={group["version"]}")).StatusCode, Is.EqualTo(HttpStatusCode.Conflict));
        Assert.That(await server.Client.GetStringAsync(path), Is.EqualTo(theirs));

        // A new name must not replace another group.
        const string Other = "{name: other, rules: [{record: r, expr: up}]}";
        string version = (string)(await ServerAlerts.GroupsAsync(server)).Single()["version"]!;
        Assert.That(await PostAsync(server, Ruler, Other), Is.EqualTo(HttpStatusCode.Accepted));
        Assert.That(await PostAsync(server, $"{Ruler}?version={version}", Other), Is.EqualTo(HttpStatusCode.Conflict));

        await Page.ReloadAsync();
        await Button("Edit cold is too high").ClickAsync();
        await Expect(Field("Threshold")).ToHaveValueAsync("-15");
        (await server.Client.DeleteAsync(Ruler)).EnsureSuccessStatusCode();
        await ExpectConflictAsync();
        Assert.That(await ServerAlerts.GroupsAsync(server), Is.Empty);
        await ClosePageAsync();
    }

    [Test]
    public async Task Create_FromSqlChart_FiresForTheLatestValueOfEachLine()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["prometheus.yml"], "global: {evaluation_interval: 1s}");
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"], "--rules-api", "--prometheus-config", directory["prometheus.yml"]);
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        string lines = $"tank,site=O'Neil level=1 {now - 600}\ntank,site=O'Neil level=9 {now - 9}\n" +
            $"tank,site=pier level=8 {now - 600}\ntank,site=pier level=2 {now - 9}";
        Assert.That(await PostAsync(server, "/write?db=harbor&precision=s", lines), Is.EqualTo(HttpStatusCode.NoContent));
        const string Query = "SELECT $__dateBinAlias(time), site, avg(level) AS level FROM tank WHERE $__timeFilter(time) GROUP BY 1, 2;";
        await OpenAsync($"{server.Client.BaseAddress}?sql=1&db=harbor&query={Uri.EscapeDataString(Query)}", Laptop);
        await Expect(Plot).ToBeVisibleAsync();

        await Button("Create alert").ClickAsync();
        await Field("Threshold").FillAsync("5");
        await Expect(Dialog).ToContainTextAsync("Would have fired 2 times");
        await CheckAppearanceAsync("alert-sql");
        await SaveAsync("Threshold", "5");

        await ServerAlerts.ExpectAsync(server, "level is too high: level is above 5: 9");
        await Button("Edit level is too high").ClickAsync();
        await SaveAsync("Threshold", "1");
        await ServerAlerts.ExpectAsync(server, "level is too high: level is above 1: 2", "level is too high: level is above 1: 9");
        await Page.GotoAsync($"{server.Client.BaseAddress}?page=rules");
        await Page.Locator("a:has(code)").ClickAsync();
        await Expect(Page.GetByText("O'Neil", new() { Exact = true })).ToBeVisibleAsync();
        await ClosePageAsync();
    }

    [Test]
    public async Task Edit_FiringAlertWithOwnName_LaterNotificationsAndPastFiringsFollow()
    {
        using var directory = new TemporaryDirectory();
        using var receiver = new WebhookReceiver();
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory.Path, "--rules-api", "--webhook-url", receiver.Url, "--webhook-group-wait", "100ms", "--rules-resend-delay", "1h");
        await WriteAsync(server, "a", -2);
        await OpenAsync($"{server.Client.BaseAddress}?query=cold", Laptop);
        await Expect(Plot).ToBeVisibleAsync();
        await Button("Create alert").ClickAsync();
        await Field("Name").FillAsync("Warm");
        await SaveAsync("Threshold", "-10");
        await EvaluateOftenAsync(server);
        await ReceiveAsync("Warm a firing");

        await Page.ReloadAsync();
        await Button("Edit Warm").ClickAsync();
        await SaveAsync("Threshold", "-15");
        await ServerAlerts.ExpectAsync(server, "Warm: cold is above -15: -2");
        await WriteAsync(server, "b", -3);
        await ReceiveAsync("Warm b firing");
        Assert.That(receiver.Bodies[^1], Does.Contain("cold is above -15: -2").And.Not.Contain("above -10"));

        ILocator row = Rows.Filter(new() { HasText = "room=\"a\"" });
        await row.GetByText("Past firings").ClickAsync();
        await Expect(row.Locator("li").Filter(new() { HasText = "until now" })).ToHaveCountAsync(2);
        await WriteAsync(server, "b", -30);
        await Expect(row.Locator("li").Filter(new() { HasText = "until now" })).ToHaveCountAsync(1);
        await Expect(row.Locator("li")).ToHaveCountAsync(2);

        await Page.Clock.SetFixedTimeAsync(TimeProvider.System.GetUtcNow().UtcDateTime.AddDays(3.25));
        await Expect(row).ToContainTextAsync("3 d 6 h ago");
        await ClosePageAsync();

        Task ReceiveAsync(string text) => Eventually.HoldsAsync(
            () => Task.FromResult(receiver.Alerts.Any(alert => alert.Replace("home ", "", StringComparison.Ordinal) == text)),
            Eventually.MaxWait,
            () => $"The webhook did not receive {text}, but: {string.Join(", ", receiver.Alerts)}");
    }

    [Test]
    public async Task Create_PanelsWithVariablesAndScale_WatchWhatThePanelsWouldShow()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory.Path, "--rules-api");
        await WriteAsync(server, "a", -180);
        await WriteAsync(server, "b", -200);
        using var dashboard = new StringContent(Dashboard, null, "application/json");
        (await server.Client.PutAsync("/api/v1/dashboards/d", dashboard)).EnsureSuccessStatusCode();
        await OpenAsync(server.Client.BaseAddress!.AbsoluteUri, Laptop);

        await OpenDialogAsync("Tenths", "values are multiplied by 0.1");
        await Field("Name").FillAsync("Tenths");
        await SaveAsync("Threshold (°C)", "-19");
        await OpenDialogAsync("Influx", "the last value of Influx");
        await SaveAsync("Threshold", "-100");
        await OpenDialogAsync("Some", "the last value of Some");
        await Field("Name").FillAsync("Some");
        await SaveAsync("Threshold", "-190");

        await OpenDialogAsync("Total", "The alert checks the sum of Total");
        await Field("Condition").SelectOptionAsync("below");
        await SaveAsync("Threshold", "-800");

        await WriteAsync(server, "new", -45);
        await EvaluateOftenAsync(server);
        await ServerAlerts.ExpectAsync(
            server,
            "Tenths: Tenths is above -19 °C: -18",
            "Tenths: Tenths is above -19 °C: -4.5",
            "Influx is too high: Influx is above -100: -45",
            "Total is too low: Total is below -800: -850",
            "Some: Some is above -190: -180");

        await OpenAsync($"{server.Client.BaseAddress}alerts", Phone);
        await Button("Edit Tenths").First.ClickAsync();
        await Field("Threshold (°C)").FillAsync("-10");
        await Expect(Dialog).ToContainTextAsync("Would have fired 1 time");
        await CheckAppearanceAsync("alert-scaled-phone");
        await ClosePageAsync();
    }

    // Two samples, the second of them now. A later call overrides the value.
    private static async Task WriteAsync(ServerProcess server, string room, int value)
    {
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        string lines = $"cold,room={room} value={value} {now - 900_000}\ncold,room={room} value={value} {now}";
        Assert.That(await PostAsync(server, "/write?db=home&precision=ms", lines), Is.EqualTo(HttpStatusCode.NoContent));
    }

    private static async Task<HttpStatusCode> PostAsync(ServerProcess server, string path, string text)
    {
        using var body = new StringContent(text);
        using HttpResponseMessage response = await server.Client.PostAsync(path, body);
        return response.StatusCode;
    }

    // Saves the test 10 s at each step.
    private static async Task EvaluateOftenAsync(ServerProcess server)
    {
        foreach (JsonNode group in await ServerAlerts.GroupsAsync(server))
        {
            string yaml = await server.Client.GetStringAsync($"{Ruler}/{Uri.EscapeDataString((string)group["name"]!)}");
            Assert.That(await PostAsync(server, Ruler, yaml.Replace("\"10s\"", "1s", StringComparison.Ordinal)), Is.EqualTo(HttpStatusCode.Accepted));
        }
    }

    private async Task OpenDialogAsync(string panel, string text)
    {
        await NavigateAsync("?page=dashboards&tab=d&range=1d");
        await Page.Locator(".panel").Filter(new() { HasText = panel }).Locator(".plot, .stats").HoverAsync();
        await Button($"Create alert from {panel}").ClickAsync();
        await Expect(Dialog).ToContainTextAsync(text);
        await CheckAppearanceAsync($"alert-panel-{panel}");
    }

    private async Task SaveAsync(string field, string threshold)
    {
        await Field(field).FillAsync(threshold);
        await Button("Save alert").ClickAsync();
        await Expect(Dialog).ToHaveCountAsync(0);
    }

    private async Task ExpectConflictAsync()
    {
        await Button("Save alert").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("Someone else has changed or deleted this");
    }
}
