using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>The walk of docs/getting-started.md, with its file and its commands. No query is typed.</summary>
public sealed class FileToAlertTests : WebPageTest
{
    [Test]
    public async Task EmptyServer_UploadGraphDashboardAndAlert_NotifiesAWebhook([Values("desktop", "phone")] string size)
    {
        using var receiver = new WebhookReceiver();
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory.Path, "--rules-api", "--webhook-url", receiver.Url, "--webhook-group-wait", "100ms");
        await OpenAsync(server.Client.BaseAddress!.AbsoluteUri, size == "phone" ? Phone : null);

        await Button("Upload a file").ClickAsync();
        await Field("Choose a file").SetInputFilesAsync(Path.Combine(RepositoryPaths.Root, "data-samples", "freezer.csv"));
        await Expect(Notice).ToContainTextAsync("has no time zone");
        await CheckAppearanceAsync($"upload-preview-{size}");
        await Notice.GetByRole(AriaRole.Button, new() { Name = "UTC" }).ClickAsync();
        await Button("Import").ClickAsync();
        await ExpectTextAsync("Stored 384 rows");
        await Button("Graph temperature").ClickAsync();
        await Expect(Plot).ToHaveAccessibleNameAsync(new Regex("^Graph of 2 series"));

        await Button("Add to dashboard").ClickAsync();
        await Field("Panel title").FillAsync("Temperature");
        await Field("Dashboard title").FillAsync("Freezers");
        await CheckAppearanceAsync($"upload-graph-{size}");
        await Button("Add panel").ClickAsync();
        await Page.Locator(".dashboard-head a").ClickAsync();
        await Link("Freezers").ClickAsync();
        await Expect(TimeRange).ToHaveValueAsync("2026-11-23 to 2026-11-25");
        await WaitUntilAsync("isPainted('--series-0') && isPainted('--series-1')");

        await Page.Locator(".panel").HoverAsync();
        await Button("Create alert from Temperature").ClickAsync();
        await Field("Threshold").FillAsync("-10");
        await Expect(Dialog).ToContainTextAsync("Would have fired 1 time");
        await Button("Save alert").ClickAsync();
        await Button("Send test").ClickAsync();
        await ReceiveAsync("TsdbTest");

        await PostFromManualAsync(server, "/api/v1/import/table");
        await ReceiveAsync("garage firing");
        Assert.That(receiver.Alerts, Has.Count.EqualTo(2));
        Assert.That(Manual, Does.Contain((await PostFromManualAsync(server, "/query")).Trim()));
        await ClosePageAsync();

        Task ReceiveAsync(string text) => Eventually.HoldsAsync(
            () => Task.FromResult(receiver.Alerts.Any(alert => alert.Contains(text, StringComparison.Ordinal))),
            Eventually.MaxWait,
            () => $"The webhook did not receive {text}, but: {string.Join(", ", receiver.Alerts)}");
    }

    private static string[] Manual => File.ReadAllLines(Path.Combine(RepositoryPaths.Root, "docs", "getting-started.md"));

    /// <summary>Sends what the manual's <c>curl 'URL' -d 'BODY'</c> for a path sends, and returns the response.</summary>
    private static async Task<string> PostFromManualAsync(ServerProcess server, string path)
    {
        string[] parts = Manual.Single(line => line.StartsWith($"$ curl 'http://127.0.0.1:9201{path}?", StringComparison.Ordinal)).Split('\'');
        using var body = new StringContent(parts[3], null, "application/x-www-form-urlencoded");
        using HttpResponseMessage response = await server.Client.PostAsync(new Uri(parts[1]).PathAndQuery, body);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
