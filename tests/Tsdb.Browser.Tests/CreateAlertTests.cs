using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

public sealed class CreateAlertTests : WebPageTest
{
    private const string Statement =
        """SELECT mean("Temperature (°C)") FROM cold_room WHERE sensor !~ /out/ AND $timeFilter GROUP BY time($__interval), sensor""";
    private const string Title = "cold_room Temperature (°C)";

    private ILocator Episodes => Dialog.Locator("li");

    [Test]
    public async Task Dialog_SlowSensors_PreviewsStoresAndDeletesRules()
    {
        using var directory = new TemporaryDirectory();
        using var receiver = new WebhookReceiver { StatusFor = _ => 503 };
        await using ServerProcess server = await ServerProcess.StartAsync(directory.Path, "--rules-api", "--webhook-url", receiver.Url);
        string address = server.Client.BaseAddress!.AbsoluteUri;

        // None of these is in the chart: another field with the same metric name, another database, and another tag value.
        await WriteAsync(server, "home", @"cold,sensor=c room_Temperature\ (°C)", _ => 20);
        await WriteAsync(server, "work", @"cold_room,sensor=d Temperature\ (°C)", _ => 20);
        await WriteAsync(server, "home", @"cold_room,sensor=outside Temperature\ (°C)", _ => 20);
        await WriteAsync(server, "home", @"cold_room,sensor=recovered Temperature\ (°C)", age => age switch { 20 => null, >= 40 and < 46 => -4, _ => -18 });
        await WriteAsync(server, "home", @"cold_room,sensor=dead Temperature\ (°C)", age => age switch { < 12 => null, < 16 => -2, _ => -20 });

        await OpenAsync($"{address}?db=home&range=1d&query={Uri.EscapeDataString(Statement)}", Phone);
        await Expect(Plot).ToBeVisibleAsync();
        await CheckAppearanceAsync("alert-chart");
        await Button("Create alert").ClickAsync();
        await Expect(Dialog).ToContainTextAsync($"{Title} for each series, over the last 1 d. There is a sample every 15 min.");
        await Field("Threshold").FillAsync("-10");
        await Expect(Dialog).ToContainTextAsync("Would have fired 2 times");
        await Expect(Episodes).ToContainTextAsync(["to the end dead", "for 1 h 30 min recovered"]);
        await CheckAppearanceAsync("alert-above");
        await Field("Name").FillAsync("Warm / \"°C\"");
        await Button("Save alert").ClickAsync();
        await Button("Send test").ClickAsync();
        await ExpectTextAsync("The test of webhook-1 failed: HTTP status 503");
        receiver.StatusFor = _ => 200;
        await Button("Send test").ClickAsync();
        await ExpectTextAsync("The test was delivered to webhook-1");
        await CheckAppearanceAsync("alert-destinations");

        using var dashboard = new StringContent("""
            {"formatVersion":1,"title":"d","panels":[{"type":"timeseries","title":"Cold","queries":[{"query":"{\"cold_room_Temperature (°C)\"}"}]}]}
            """, null, "application/json");
        (await server.Client.PutAsync("/api/v1/dashboards/d", dashboard)).EnsureSuccessStatusCode();
        await OpenAsync($"{address}?page=dashboards&tab=d&range=1d");
        await Plot.HoverAsync();
        await Button("Create alert from Cold").ClickAsync();
        await Field("Condition").SelectOptionAsync("silent");
        await Expect(Field("Silent for")).ToHaveValueAsync("45m");
        await Expect(Dialog).ToContainTextAsync("Would have fired 1 time");
        await Field("Name").FillAsync("Warm / \"°C\"");
        await Button("Save alert").ClickAsync();
        await Expect(Notice).ToContainTextAsync("exists");
        await CheckAppearanceAsync("alert-silent");
        await Field("Name").FillAsync("Silent");
        await Button("Save alert").ClickAsync();

        await ServerAlerts.ExpectAsync(server, "Silent: Cold has been silent for 45 min", $"Warm / \"°C\": {Title} is above -10: -2");
        await Expect(Rows).ToContainTextAsync(["Fires when Cold has been silent for 45 min.", $"{Title} is above -10"]);
        await Expect(Rows.Filter(new() { HasText = "sensor=\"dead\"" })).ToHaveCountAsync(2);
        await Expect(Rows).ToHaveCountAsync(2);
        await CheckAppearanceAsync("alert-firing");
        ILocator warm = Rows.Filter(new() { HasText = $"Fires when {Title} is above -10." });
        await Expect(warm).Not.ToContainTextAsync("NaN *");
        await warm.GetByText("Past firings").ClickAsync();
        await Expect(warm.Locator("li")).ToContainTextAsync(["until now"]);
        await CheckAppearanceAsync("alert-history");
        await Button("Edit Warm / \"°C\"").ClickAsync();
        await Expect(Field("Threshold")).ToHaveValueAsync("-10");
        await Field("Threshold").FillAsync("0");
        await Expect(Dialog).ToContainTextAsync("Would not have fired");
        await CheckAppearanceAsync("alert-edit");
        await Button("Save alert").ClickAsync();
        await ServerAlerts.ExpectAsync(server, "Silent: Cold has been silent for 45 min");
        await ExpectTextAsync($"Fires when {Title} is above 0.");
        await Expect(Rows.Filter(new() { HasText = "sensor=\"dead\"" })).ToHaveCountAsync(1);
        await CheckAppearanceAsync("alert-edited");
        await Button("Delete Warm / \"°C\"").ClickAsync();
        await Button("Delete").ClickAsync();
        await Expect(Rows).ToHaveCountAsync(1);
        await Link("Rules").ClickAsync();
        await ExpectTextAsync("Every 10s");
        await Button("Delete Silent").ClickAsync();
        await CheckAppearanceAsync("alert-delete");
        await Button("Delete").ClickAsync();
        await ExpectTextAsync("No rules");
        await ClosePageAsync();
    }

    [Test]
    public async Task Pages_NothingIsConfigured_NameTheSettings()
    {
        await OpenAsync(CpuQuery);
        await Button("Create alert").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("--rules-api");
        await NavigateAsync("?page=alerts");
        await ExpectTextAsync("no notifications are sent");
        await ExpectTextAsync("--rules-api");
        await CheckAppearanceAsync("alert-off");
    }

    // Writes a day of samples 15 minutes apart. An age counts these intervals.
    private static async Task WriteAsync(ServerProcess server, string database, string field, Func<int, int?> valueAt)
    {
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        using var lines = new StringContent(string.Join(
            '\n', from age in Enumerable.Range(0, 96).Reverse() where valueAt(age) is not null select $"{field}={valueAt(age)} {now - (900 * age)}"));
        (await server.Client.PostAsync($"/write?db={database}&precision=s", lines)).EnsureSuccessStatusCode();
    }
}
