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
    public async Task WebSocket_OfAWebPage_IsForItsOwnAndTrustedOnes(string? origin, HttpStatusCode expected)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Http:TrustedOrigins", "https://trusted.example"));
        string address = server.Client.BaseAddress!.Authority;
        using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        socket.Options.SetRequestHeader("Origin", origin ?? $"http://{address}");
        await socket.ConnectAsync(new Uri($"ws://{address}/api/v1/stream?query=1"), default).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.That(socket.HttpStatusCode, Is.EqualTo(expected));
    }

    [Test]
    public async Task Stream_TokenIsRevokedOrExpires_EndsWithoutAnotherAnswer([Values] Way way, [Values] bool expires)
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        bed.Server.Client.DefaultRequestHeaders.Authorization = new("Bearer", await CreateTokenAsync(bed, "name=root&allow=read,write,admin"));
        using HttpClient reader = bed.ClientWith("Authorization", $"Bearer {await CreateTokenAsync(bed, "name=reader&allow=read&expires=1h")}");
        await using LiveClient client = bed.Watch(way, "1", client: reader);
        await using LiveClient other = bed.Watch(way, "1");
        Assert.That(await client.NextIdAsync(), Is.EqualTo(await other.NextIdAsync()));
        Task<JsonElement> last = client.NextAsync();
        if (expires)
        {
            bed.Advance(7_200_000 / StreamBed.StepMs);
        }
        else
        {
            (await bed.Server.Client.DeleteAsync("/api/v1/admin/tokens?name=reader")).EnsureSuccessStatusCode();
        }

        Assert.That((await last).GetProperty("status").GetString(), Is.EqualTo("error"));
        Assert.That(await client.HasEndedAsync(), Is.True);
        Assert.That(client.CloseStatus, Is.EqualTo(way == Way.WebSocket ? WebSocketCloseStatus.PolicyViolation : null));
        bed.Advance();
        Assert.That((await other.NextAsync()).GetProperty("status").GetString(), Is.EqualTo("success"), "the other watcher continues");
    }

    [Test]
    public async Task Stream_SameQueryOfTwoTenants_EachHasItsOwnSamplesAndEndsWithItsTenant([Values] Way way)
    {
        await using StreamBed bed = await StreamBed.StartAsync(("Stream:MaxQueries", "1"));
        using HttpClient ofA = await CreateTenantAsync(bed, "a");
        using HttpClient ofB = await CreateTenantAsync(bed, "b"); // not deleted, because a server without tenants ignores the tenant header
        await bed.WriteAsync("room value=1");
        await bed.WriteAsync("room value=2", "/write?tenant=a");
        await using LiveClient first = bed.Watch(way, "room");
        await using LiveClient second = bed.Watch(way, "room", client: ofA);
        await using LiveClient third = bed.Watch(way, "room", client: ofA);
        Assert.That((await first.NextAsync()).GetRawText(), Does.Contain("\"1\"]").And.Not.Contain("\"2\"]"));
        Assert.That((await second.NextAsync()).GetRawText(), Does.Contain("\"2\"]").And.Not.Contain("\"1\"]"));
        Assert.That((await third.NextAsync()).GetRawText(), Does.Contain("\"2\"]"));

        (await bed.Server.Client.DeleteAsync(Tenants + "?name=a")).EnsureSuccessStatusCode();
        Assert.That((await second.NextAsync()).GetProperty("status").GetString(), Is.EqualTo("error"));
        Assert.That(await second.HasEndedAsync(), Is.True);
    }

    [Test]
    public async Task Stream_OfATenant_IsCountedOnceAndKeepsToLimitsThatChange()
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        using HttpClient ofA = await CreateTenantAsync(bed, "a");
        const string large = "quantile_over_time(0.5, vector(time())[6d:1s])";
        await using LiveClient first = bed.Watch(Way.Events, large, client: ofA);
        await using LiveClient second = bed.Watch(Way.WebSocket, large, client: ofA);
        await first.NextAsync();
        Assert.That((await second.NextAsync()).GetRawText(), Does.Contain("success"));
        JsonElement tenant = (await bed.Server.GetAsync(Tenants)).Data.EnumerateArray().Single(entry => entry.GetProperty("name").GetString() == "a");
        Assert.That(tenant.GetProperty("usage").GetProperty("queries").GetInt32(), Is.EqualTo(1));

        (await bed.Server.Client.PutAsync(Tenants + "?name=a&query_bytes=1MiB", null)).EnsureSuccessStatusCode();
        bed.Advance();
        Assert.That((await first.NextAsync()).GetRawText(), Does.Contain("error").And.Contain("1048576"));
    }

    private static async Task<string?> CreateTokenAsync(StreamBed bed, string parameters) =>
        (await bed.Server.PostFormAsync($"/api/v1/admin/tokens?{parameters}")).Data.GetProperty("secret").GetString();

    private static async Task<HttpClient> CreateTenantAsync(StreamBed bed, string name)
    {
        Assert.That((await bed.Server.PostFormAsync(Tenants, ("name", name))).Status, Is.EqualTo(204));
        return bed.ClientWith("X-Scope-OrgID", name);
    }
}
