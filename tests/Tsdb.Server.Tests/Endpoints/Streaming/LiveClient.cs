using System.Globalization;
using System.Net.ServerSentEvents;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Endpoints.Streaming;

/// <summary>The transports for live queries.</summary>
public enum StreamTransport
{
    Events,
    WebSocket,
    Poll,
}

/// <summary>A live query client built on the standard .NET clients. It connects when the first message is requested, and reads only on demand.</summary>
internal sealed class LiveClient(HttpClient client, StreamTransport transport, string parameters, long? lastId = null) : IAsyncDisposable
{
    private readonly CancellationTokenSource _timeout = new(Eventually.MaxWait);
    private IAsyncEnumerator<JsonElement>? _messages;

    /// <summary>The status with which the server closed the WebSocket.</summary>
    public WebSocketCloseStatus? CloseStatus { get; private set; }

    private IAsyncEnumerator<JsonElement> Messages =>
        _messages ??= (transport == StreamTransport.Events ? EventsAsync() : transport == StreamTransport.WebSocket ? FramesAsync() : PollsAsync())
            .GetAsyncEnumerator(_timeout.Token);

    public async Task<JsonElement> NextAsync() => await Messages.MoveNextAsync() ? Messages.Current : throw new EndOfStreamException();

    public async Task<long> NextIdAsync() => (await NextAsync()).GetProperty("id").GetInt64();

    public async Task<bool> HasEndedAsync() => !await Messages.MoveNextAsync();

    public async ValueTask DisposeAsync()
    {
        await Messages.DisposeAsync();
        _timeout.Dispose();
    }

    private async IAsyncEnumerable<JsonElement> EventsAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/api/v1/stream?{parameters}") { Headers = { ConnectionClose = true } };
        request.Headers.Add("Last-Event-ID", lastId?.ToString(CultureInfo.InvariantCulture));
        using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
        Assert.That(response.Content.Headers.ContentType?.MediaType, Is.EqualTo("text/event-stream"));
        await foreach (SseItem<string> item in SseParser.Create(await response.Content.ReadAsStreamAsync(stop)).EnumerateAsync(stop))
        {
            JsonElement message = JsonElement.Parse(item.Data);
            Assert.That(item.EventId, Is.EqualTo(message.TryGetProperty("id", out JsonElement id) ? id.GetRawText() : null));
            yield return message;
        }
    }

    private async IAsyncEnumerable<JsonElement> FramesAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://{client.BaseAddress!.Authority}/api/v1/stream?{parameters}&last_event_id={lastId}"), client, stop);
        using var message = new MemoryStream();
        byte[] buffer = new byte[16 << 10];
        while (await socket.ReceiveAsync(buffer, stop) is { MessageType: WebSocketMessageType.Text } frame)
        {
            message.Write(buffer, 0, frame.Count);
            if (frame.EndOfMessage)
            {
                yield return JsonElement.Parse(message.ToArray());
                message.SetLength(0);
            }
        }

        CloseStatus = socket.CloseStatus;
    }

    private async IAsyncEnumerable<JsonElement> PollsAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        Response response;
        while ((response = await Response.OfAsync(await client.GetAsync($"/api/v1/stream/poll?{parameters}&last_event_id={lastId}", stop))).Status == 200)
        {
            foreach (JsonElement message in response.Data.EnumerateArray())
            {
                lastId = message.GetProperty("id").GetInt64();
                yield return message;
            }
        }

        yield return response.Json;
    }
}
