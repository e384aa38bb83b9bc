using System.Net;
using System.Net.WebSockets;
using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Streaming;

[NonParallelizable] // metrics are process-wide
public sealed class StreamAccessTests
{
    private const string Tenants = "/api/v1/admin/tenants";

    [TestCase("https://foreign.example", HttpStatusCode.Forbidden)]
    [TestCase("null", HttpStatusCode.Forbidden)]
    [TestCase("https://trusted.example", HttpStatusCode.SwitchingProtocols)]
    [TestCase(null, HttpStatusCode.SwitchingProtocols)]
    public async Task WebSocket_FromBrowser_RequiresSameOrTrustedOrigin(string? origin, HttpStatusCode expected)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Http:TrustedOrigins", "https://trusted.example"));
        string address = server.Client.BaseAddress!.Authority;
        using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        socket.Options.SetRequestHeader("Origin", origin ?? $"http://{address}");
        await socket.ConnectAsync(new Uri($"ws://{address}/api/v1/stream?query=1"), default).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.That(socket.HttpStatusCode, Is.EqualTo(expected));
    }

    [Test]
    public async Task Stream_TokenRevokedOrExpired_EndsWithoutFurtherResults([Values] StreamTransport transport, [Values] bool expires)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        harness.Server.AllowFirstToken();
        harness.Server.Client.DefaultRequestHeaders.Authorization = new("Bearer", await CreateTokenAsync(harness, "name=root&allow=read,write,admin"));
        using HttpClient reader = harness.ClientWith("Authorization", $"Bearer {await CreateTokenAsync(harness, "name=reader&allow=read&expires=1h")}");
        await using LiveClient client = harness.Watch(transport, "1", client: reader);
        await using LiveClient other = harness.Watch(transport, "1");
        Assert.That(await client.NextIdAsync(), Is.EqualTo(await other.NextIdAsync()));
        Task<JsonElement> last = client.NextAsync();
        if (expires)
        {
            harness.Advance(7_200_000 / StreamHarness.StepMs);
        }
        else
        {
            (await harness.Server.Client.DeleteAsync("/api/v1/admin/tokens?name=reader")).EnsureSuccessStatusCode();
        }

        Assert.That((await last).GetProperty("status").GetString(), Is.EqualTo("error"));
        Assert.That(await client.HasEndedAsync(), Is.True);
        Assert.That(client.CloseStatus, Is.EqualTo(transport == StreamTransport.WebSocket ? WebSocketCloseStatus.PolicyViolation : null));
        harness.Advance();
        Assert.That((await other.NextAsync()).GetProperty("status").GetString(), Is.EqualTo("success"), "the other watcher continues");
    }

    [Test]
    public async Task Stream_SameQueryInTwoTenants_IsIsolatedAndEndsOnTenantDeletion([Values] StreamTransport transport)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync(("Stream:MaxQueries", "1"));
        using HttpClient clientA = await CreateTenantAsync(harness, "a");
        using HttpClient clientB = await CreateTenantAsync(harness, "b"); // not deleted, because a server without tenants ignores the tenant header
        await harness.WriteAsync("room value=1");
        await harness.WriteAsync("room value=2", "/write?tenant=a");
        await using LiveClient first = harness.Watch(transport, "room");
        await using LiveClient second = harness.Watch(transport, "room", client: clientA);
        await using LiveClient third = harness.Watch(transport, "room", client: clientA);
        Assert.That((await first.NextAsync()).GetRawText(), Does.Contain("\"1\"]").And.Not.Contain("\"2\"]"));
        Assert.That((await second.NextAsync()).GetRawText(), Does.Contain("\"2\"]").And.Not.Contain("\"1\"]"));
        Assert.That((await third.NextAsync()).GetRawText(), Does.Contain("\"2\"]"));

        (await harness.Server.Client.DeleteAsync(Tenants + "?name=a")).EnsureSuccessStatusCode();
        Assert.That((await second.NextAsync()).GetProperty("status").GetString(), Is.EqualTo("error"));
        Assert.That(await second.HasEndedAsync(), Is.True);
    }

    [Test]
    public async Task Stream_OfTenant_IsCountedOnceAndObeysChangedLimits()
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        using HttpClient clientA = await CreateTenantAsync(harness, "a");
        const string large = "quantile_over_time(0.5, vector(time())[6d:1s])";
        await using LiveClient first = harness.Watch(StreamTransport.Events, large, client: clientA);
        await using LiveClient second = harness.Watch(StreamTransport.WebSocket, large, client: clientA);
        await first.NextAsync();
        Assert.That((await second.NextAsync()).GetRawText(), Does.Contain("success"));
        JsonElement tenant = (await harness.Server.GetAsync(Tenants)).Data.EnumerateArray().Single(entry => entry.GetProperty("name").GetString() == "a");
        Assert.That(tenant.GetProperty("usage").GetProperty("queries").GetInt32(), Is.EqualTo(1));

        (await harness.Server.Client.PutAsync(Tenants + "?name=a&query_bytes=1MiB", null)).EnsureSuccessStatusCode();
        harness.Advance();
        Assert.That((await first.NextAsync()).GetRawText(), Does.Contain("error").And.Contain("1048576"));
    }

    private static async Task<string?> CreateTokenAsync(StreamHarness harness, string parameters) =>
        (await harness.Server.PostFormAsync($"/api/v1/admin/tokens?{parameters}")).Data.GetProperty("secret").GetString();

    private static async Task<HttpClient> CreateTenantAsync(StreamHarness harness, string name)
    {
        Assert.That((await harness.Server.PostFormAsync(Tenants, ("name", name))).Status, Is.EqualTo(204));
        return harness.ClientWith("X-Scope-OrgID", name);
    }
}
