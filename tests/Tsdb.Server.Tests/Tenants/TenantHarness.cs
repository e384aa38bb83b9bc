using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Hosting;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Tenants;

/// <summary>A server with an admin token that can be restarted on the same data directory.</summary>
internal sealed class TenantHarness : IAsyncDisposable
{
    /// <summary>The path of the tenant admin API.</summary>
    public const string Tenants = "/api/v1/admin/tenants";

    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _client = new(new HttpClientHandler { AllowAutoRedirect = false });

    public RunningServer Server { get; private set; } = null!;

    /// <summary>The secret of the token that has all permissions.</summary>
    public string Admin { get; private set; } = null!;

    public static async Task<TenantHarness> StartAsync(params (string Key, string Value)[] settings)
    {
        var harness = new TenantHarness();
        await harness.OpenAsync(settings);
        FirstToken.Allow(harness._client, harness.Server.DataDirectory);
        harness.Admin = await harness.TokenAsync("root", "read,write,admin");
        return harness;
    }

    public async Task RestartAsync(params (string Key, string Value)[] settings)
    {
        await Server.DisposeAsync();
        await OpenAsync(settings);
    }

    public async Task RestartAsync(Func<Task> whileDown)
    {
        await Server.DisposeAsync();
        await whileDown();
        await OpenAsync([]);
    }

    /// <summary>Creates a token and returns its secret.</summary>
    public async Task<string> TokenAsync(string name, string allow, string more = "") =>
        (await AdministerAsync($"POST /api/v1/admin/tokens?name={name}&allow={allow}&{more}")).Data.GetProperty("secret").GetString()!;

    /// <summary>Creates a tenant, and returns the secret of a token with all permissions for it.</summary>
    public async Task<string> TenantAsync(string name, string limits = "")
    {
        await AdministerAsync($"POST {Tenants}?name={name}&{limits}");
        return await TokenAsync(name, "read,write,admin", $"tenant={name}");
    }

    /// <summary>Returns a tenant's entry in the tenant list.</summary>
    public async Task<JsonElement> ListedAsync(string name) =>
        (await AdministerAsync($"GET {Tenants}")).Data.EnumerateArray().Single(tenant => tenant.GetProperty("name").GetString() == name);

    /// <summary>Sends a request with the admin token and asserts that it succeeds.</summary>
    public async Task<Response> AdministerAsync(string request)
    {
        Response result = await SendAsync(Admin, request);
        Assert.That(result.Status, Is.AnyOf(200, 204), result.Text);
        return result;
    }

    /// <summary>Writes line protocol.</summary>
    public Task<Response> WriteAsync(string? secret, string lines, string? tenant = null) => SendAsync(secret, "POST /write", new StringContent(lines), tenant);

    /// <summary>Sends a request given as "METHOD target". For an event stream, reads only the headers.</summary>
    public async Task<Response> SendAsync(string? secret, string request, HttpContent? body = null, string? tenant = null)
    {
        string[] parts = request.Split(' ', 2);
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), new Uri(Server.Client.BaseAddress!, parts[1])) { Content = body };
        message.Headers.Authorization = secret is null ? null : new AuthenticationHeaderValue("Bearer", secret);
        message.Headers.Add("X-Scope-OrgID", tenant is null ? [] : [tenant]);
        using HttpResponseMessage response = await _client.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);
        return response.Content.Headers.ContentType?.MediaType == "text/event-stream"
            ? new Response((int)response.StatusCode, "", response.Headers, response.Content.Headers)
            : await Response.OfAsync(response);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await Server.DisposeAsync();
        _directory.Dispose();
    }

    private async Task OpenAsync((string Key, string Value)[] settings)
    {
        // Each clock read advances 1 h, so failed authentications expire immediately and no request is throttled.
        var fastClock = new Microsoft.Extensions.Time.Testing.FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromHours(1) };
        Server = await RunningServer.StartAsync(
            services => services.AddSingleton(new FailedAuthThrottle(fastClock)), [("DataDirectory", _directory["data"]), .. settings]);
        await Server.Services.GetRequiredService<DatabaseHost>().WhenReady;
    }
}
