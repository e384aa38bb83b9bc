using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>Base class for dashboard tests with a server and data of their own. Times are before noon of one day.</summary>
public abstract class DashboardServerTest : WebPageTest
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;

    protected static BrowserNewPageOptions Laptop => new() { ViewportSize = new() { Width = 1366, Height = 800 } };

    protected HttpClient Client => _server.Client;

    protected ILocator Values => Page.Locator(".panels .stats strong");

    protected abstract IEnumerable<string> Lines { get; }

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory.Path);
        Assert.That(await _server.WriteAsync(string.Join('\n', Lines)), Is.EqualTo(204));
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    protected static string Line(string line, int secondsAgo) => $"{line} {Noon.AddSeconds(-secondsAgo).ToUnixTimeSeconds()}000000000";

    protected static object Stat(string query, string? reduce = null, string title = "", string? language = null) =>
        new { type = "stat", title, reduce, language, width = 4, height = 3, queries = new[] { new { query } } };

    protected string UrlOf(string id, string range = "1h") => $"{Client.BaseAddress}?page=dashboards&tab={id}&range={range}&end={Noon:s}Z";

    protected async Task<JsonNode> ReadAsync(string id) => JsonNode.Parse(await Client.GetStringAsync($"/api/v1/dashboards/{id}"))!["data"]!;

    /// <summary>Creates a dashboard, or replaces a version.</summary>
    protected async Task PutAsync(string id, object[] panels, object[]? variables = null, JsonNode? version = null)
    {
        using var body = new StringContent(JsonSerializer.Serialize(new { formatVersion = 3, title = id, panels, variables }));
        (await Client.PutAsync($"/api/v1/dashboards/{id}?version={version}", body)).EnsureSuccessStatusCode();
    }
}
