using System.Net;
using System.Net.WebSockets;

namespace Tsdb.Server.Tests.Endpoints.Streaming;

public sealed class EventErrorFormTests
{
    [Test]
    public async Task Stream_BeforeTheDatabaseIsOpen_LetsEventSourceReconnect()
    {
        await using RunningServer server = await RunningServer.StartUnopenedAsync();
        using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };

        Response events = await server.GetAsync("/api/v1/stream?query=up");

        Assert.That((events.Status, events.ContentHeaders.ContentType?.MediaType), Is.EqualTo((200, "text/event-stream")));
        Assert.That(events.Text, Does.StartWith("retry: 1000\ndata: {\"status\":\"error\",\"errorType\":\"unavailable\"").And.EndWith("}\n\n"));
        Assert.That((await server.GetAsync("/api/v1/stream?query=sum(")).Status, Is.EqualTo(400));
        Assert.That((await server.GetAsync("/api/v1/stream/poll?query=up")).Status, Is.EqualTo(503));
        await Assert.ThatAsync(
            () => socket.ConnectAsync(new Uri($"ws://{server.Client.BaseAddress!.Authority}/api/v1/stream?query=up"), CancellationToken.None),
            Throws.TypeOf<WebSocketException>());
        Assert.That(socket.HttpStatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
    }

    [Test]
    public async Task Stream_TooManyQueries_LetsEventSourceReconnect()
    {
        await using StreamHarness harness = await StreamHarness.StartAsync(("Stream:MaxQueries", "1"));
        await using LiveClient first = harness.Watch(StreamTransport.WebSocket, "1");
        await first.NextAsync();
        using HttpClient browser = harness.ClientWith("Accept", "text/event-stream");

        string events = await browser.GetStringAsync("/api/v1/stream?query=2");

        Assert.That(events, Does.StartWith("retry: 5000\ndata: ").And.Contain("(setting Stream:MaxQueries)"));
    }
}
