using System.Net;
using System.Net.WebSockets;

namespace Tsdb.Server.Tests.Endpoints.Streaming;

[NonParallelizable] // metrics are those of the whole process
public sealed class StreamAccessTests
{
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
}
