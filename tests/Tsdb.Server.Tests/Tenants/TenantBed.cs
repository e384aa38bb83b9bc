using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Hosting;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Tenants;

/// <summary>A server with an admin token that can be restarted on the same data directory.</summary>
internal sealed class TenantBed : IAsyncDisposable
{
    /// <summary>The path of the tenant admin API.</summary>
    public const string Tenants = "/api/v1/admin/tenants";

    private readonly TemporaryDirectory _folder = new();
    private readonly HttpClient _client = new(new HttpClientHandler { AllowAutoRedirect = false });

    public RunningServer Server { get; private set; } = null!;

    /// <summary>The secret of the token that has all permissions.</summary>
    public string Boss { get; private set; } = null!;

    public static async Task<TenantBed> StartAsync(params (string Key, string Value)[] settings)
    {
        var bed = new TenantBed();
        await bed.OpenAsync(settings);
        bed.Boss = await bed.TokenAsync("root", "read,write,admin");
        return bed;
    }

    public async Task RestartAsync()
    {
        await Server.DisposeAsync();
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
    public async Task<Answer> AdministerAsync(string request)
    {
        Answer answer = await SendAsync(Boss, request);
        Assert.That(answer.Status, Is.AnyOf(200, 204), answer.Text);
        return answer;
    }

    /// <summary>Writes line protocol.</summary>
    public Task<Answer> WriteAsync(string? secret, string lines, string? tenant = null) => SendAsync(secret, "POST /write", new StringContent(lines), tenant);

    /// <summary>Sends a request given as "METHOD target". For an event stream, reads only the headers.</summary>
    public async Task<Answer> SendAsync(string? secret, string request, HttpContent? body = null, string? tenant = null)
    {
        string[] parts = request.Split(' ', 2);
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), new Uri(Server.Client.BaseAddress!, parts[1])) { Content = body };
        message.Headers.Authorization = secret is null ? null : new AuthenticationHeaderValue("Bearer", secret);
        message.Headers.Add("X-Scope-OrgID", tenant is null ? [] : [tenant]);
        using HttpResponseMessage response = await _client.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);
        return response.Content.Headers.ContentType?.MediaType == "text/event-stream"
            ? new Answer((int)response.StatusCode, "", response.Headers, response.Content.Headers)
            : await Answer.OfAsync(response);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await Server.DisposeAsync();
        _folder.Dispose();
    }

    private async Task OpenAsync((string Key, string Value)[] settings)
    {
        // Each clock read advances 1 h, so failed authentications expire immediately and no request is throttled.
        var hasty = new Microsoft.Extensions.Time.Testing.FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromHours(1) };
        Server = await RunningServer.StartAsync(
            services => services.AddSingleton(new FailedAuthThrottle(hasty)), [("DataDirectory", _folder["data"]), .. settings]);
        await Server.Services.GetRequiredService<DatabaseHost>().WhenReady;
    }
}
