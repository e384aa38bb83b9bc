using System.Text.Json;
using Tsdb.Server.Tests.Tenants;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Dashboards;

public sealed class DashboardEndpointsTests
{
    private const string Root = "/api/v1/dashboards";

    private TemporaryDirectory _files = null!;
    private TenantHarness _harness = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _files = new TemporaryDirectory();
        _harness = await TenantHarness.StartAsync(("Dashboards:Directory", _files.Path));
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _harness.DisposeAsync();
        _files.Dispose();
    }

    [Test]
    public async Task Changes_OfAnotherVersion_AreRejectedAndRepeatedOnesSucceed()
    {
        string token = await _harness.TenantAsync("versions");
        Response created = await SendAsync(token, $"POST {Root}", Titled("My shop!"));
        string first = Text(created, "version");
        Assert.That(Text(created, "id"), Is.EqualTo("my-shop"));
        Assert.That(Text(await SendAsync(token, $"POST {Root}", Titled("My shop!")), "id"), Is.EqualTo("my-shop"), "a retry creates no second one");
        Assert.That(Text(await SendAsync(token, $"POST {Root}", Titled("My shop?")), "id"), Is.EqualTo("my-shop-2"));

        string second = Text(await SendAsync(token, $"PUT {Root}/my-shop?version={first}", Titled("Second")), "version");
        Assert.That(Text(await SendAsync(token, $"PUT {Root}/my-shop?version={first}", Titled("Second")), "version"), Is.EqualTo(second));
        await ExpectAsync(409, "was changed", token, $"PUT {Root}/my-shop?version={first}", Titled("Third"));
        await ExpectAsync(409, "already exists", token, $"PUT {Root}/my-shop", Titled("Third"));
        await ExpectAsync(409, "was changed", token, $"DELETE {Root}/my-shop?version={first}");
        await ExpectAsync(400, "is required", token, $"DELETE {Root}/my-shop");
        await ExpectAsync(200, "Second", token, $"GET {Root}/my-shop");

        await ExpectAsync(204, "", token, $"DELETE {Root}/my-shop?version={second}");
        await ExpectAsync(404, "does not exist", token, $"GET {Root}/my-shop");
        await ExpectAsync(409, "was deleted", token, $"PUT {Root}/my-shop?version={second}", Titled("Third"));
    }

    [Test]
    public async Task Put_OfOneVersionConcurrently_SucceedsOnce()
    {
        string token = await _harness.TenantAsync("race");
        string version = Text(await SendAsync(token, $"PUT {Root}/a", Titled("Start")), "version");

        Response[] responses = await Task.WhenAll(Enumerable.Range(0, 8).Select(n => SendAsync(token, $"PUT {Root}/a?version={version}", Titled($"By {n}"))));

        Assert.That(responses.Select(response => response.Status).Order(), Is.EqualTo(Enumerable.Repeat(409, 7).Prepend(200)));
    }

    [Test]
    public async Task Dashboard_BelongsToItsTenant_AndIsDeletedWithIt()
    {
        (string shop, string other) = (await _harness.TenantAsync("shop"), await _harness.TenantAsync("other"));
        await ExpectAsync(200, "Secret", shop, $"PUT {Root}/a", Titled("Secret"));
        await ExpectAsync(404, "does not exist", other, $"GET {Root}/a");
        await ExpectAsync(403, "write", await _harness.TokenAsync("viewer", "read", "tenant=shop"), $"PUT {Root}/b", Titled("No"));
        await ExpectAsync(200, "{\"statement_id\":0}", shop, "POST /query?q=CREATE DATABASE d; DROP DATABASE d");
        await ExpectAsync(200, "Secret", shop, $"GET {Root}");

        await _harness.AdministerAsync($"DELETE {TenantHarness.Tenants}?name=shop");

        await using var schema = new FileStream(Path.Combine(_harness.Server.DataDirectory, "SCHEMA"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        Assert.That(await new StreamReader(schema).ReadToEndAsync(), Does.Not.Contain("Secret"));
    }

    [Test]
    public async Task Put_FromAnotherOrigin_IsRejected()
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, $"{Root}/forged") { Content = new StringContent(Titled("Forged")) };
        request.Headers.Add("Authorization", $"Basic {Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"user:{_harness.Admin}"))}");
        request.Headers.Add("Origin", "https://other.example");
        request.Headers.Add("Sec-Fetch-Site", "cross-site");

        Assert.That((await Response.OfAsync(await _harness.Server.Client.SendAsync(request))).Status, Is.EqualTo(403));
        await ExpectAsync(404, "does not exist", _harness.Admin, $"GET {Root}/forged");
    }

    [Test]
    public async Task Put_OverALimitOrReadOnly_IsRejected()
    {
        string token = await _harness.TenantAsync("limits");
        static string Large(int bytes) => $$"""{"formatVersion": 1, "title": "a", "panels": [{"type": "section", "title": "{{new string('x', bytes)}}"}]}""";
        await ExpectAsync(400, "may have 1 MiB", token, $"PUT {Root}/large", Large(1 << 20));
        await ExpectAsync(400, "read-only", token, $"PUT {Root}/built-in:node", Titled("Mine"));
        for (int i = 0; i < 16; i++)
        {
            Assert.That((await SendAsync(token, $"PUT {Root}/large{i}", Large(1_040_000))).Status, Is.EqualTo(200));
        }

        await ExpectAsync(400, "would exceed 16 MiB", token, $"PUT {Root}/large", Large(1_040_000));
    }

    [Test]
    public async Task Files_InBothFormats_AreListedAndAnInvalidOneIsReported()
    {
        await File.WriteAllTextAsync(_files["own one.json"], Titled("Own").Replace(", ", ",\r\n"), System.Text.Encoding.UTF8); // with a BOM
        await File.WriteAllTextAsync(
            _files["grafana.json"], """{"title": "Theirs", "panels": [{"type": "text", "title": "Notes"}, {"type": "stat", "targets": [{"expr": "up"}]}]}""");
        await File.WriteAllTextAsync(_files["bad.json"], "{\n  \"title\": oops\n}");
        await File.WriteAllTextAsync(_files["README.md"], "Not a dashboard");

        Response list = await SendAsync(_harness.Admin, $"GET {Root}");

        string[] expected = ["built-in:dotnet", "built-in:aspnetcore", "built-in:node", "file:own one", "file:grafana", "built-in:server"];
        Assert.That(list.Data.EnumerateArray().Select(item => item.GetProperty("id").GetString()), Is.EqualTo(expected));
        Assert.That(list.Json.GetProperty("warnings").EnumerateArray().Single().GetString(), Does.StartWith("bad.json: line 2, column 12: "));
        Assert.That((await SendAsync(_harness.Admin, $"GET {Root}/file:own%20one")).Data.TryGetProperty("version", out JsonElement _), Is.False);
        await ExpectAsync(200, "the type text is not supported", _harness.Admin, $"GET {Root}/file:grafana");
        await ExpectAsync(422, "bad.json: line 2", _harness.Admin, $"GET {Root}/file:bad");
        await ExpectAsync(404, "does not exist", _harness.Admin, $"GET {Root}/file:..%2F{Path.GetFileName(_files.Path)}%2Fgrafana");
    }

    private static string Titled(string title) => $$"""{"formatVersion": 1, "title": "{{title}}", "panels": []}""";

    private static string Text(Response response, string name) => response.Data.GetProperty(name).GetString()!;

    private Task<Response> SendAsync(string token, string request, string? body = null) =>
        _harness.SendAsync(token, request, body is null ? null : new StringContent(body));

    private async Task ExpectAsync(int status, string text, string token, string request, string? body = null)
    {
        Response response = await SendAsync(token, request, body);
        Assert.That($"{response.Status} {response.Text}", Does.StartWith($"{status} ").And.Contain(text), request);
    }
}
