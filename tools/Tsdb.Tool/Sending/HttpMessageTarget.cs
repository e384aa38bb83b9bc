using System.Net;
using System.Net.Http.Headers;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Sending;

/// <summary>Posts messages to a remote-write endpoint, with retries.</summary>
/// <param name="client">Owned by the target.</param>
/// <param name="uri">The server, or the full address of the endpoint.</param>
/// <param name="stats">Receives counts and rejections.</param>
internal sealed class HttpMessageTarget(HttpClient client, Uri uri, SendStats stats) : IMessageTarget
{
    private readonly Uri _endpoint = new WriteAddress(uri).OrDefault("/api/v1/write");

    /// <inheritdoc/>
    public async Task WriteAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        using var content = new ByteArrayContent(SnappyBlock.Encode(message.Span));
        content.Headers.ContentType = new MediaTypeHeaderValue("application/x-protobuf");
        content.Headers.ContentEncoding.Add("snappy");
        content.Headers.Add("X-Prometheus-Remote-Write-Version", "0.1.0");
        using HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => client.PostAsync(_endpoint, content, cancellationToken), waitsIfBusy: true, cancellationToken, stats.AddRetry);
        if (response.StatusCode == HttpStatusCode.BadRequest)
        {
            stats.AddPartial([(await response.Content.ReadAsStringAsync(cancellationToken)).Trim()]);
            return;
        }

        if (response.StatusCode == HttpStatusCode.RequestEntityTooLarge && FindMiddle(message.Span) is > 0 and int middle)
        {
            await WriteAsync(message[..middle], cancellationToken);
            await WriteAsync(message[middle..], cancellationToken);
            return;
        }

        await ServerError.ThrowUnlessAcknowledgedAsync(response, cancellationToken);
    }

    /// <inheritdoc/>
    public Task CompleteAsync(CancellationToken cancellationToken) => Task.CompletedTask; // each response confirms durability

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        client.Dispose();
        return ValueTask.CompletedTask;
    }

    // A message is a list of series, so it can be cut after any of them. Returns 0 if it has only one.
    private static int FindMiddle(ReadOnlySpan<byte> message)
    {
        var reader = new ProtobufReader(message);
        int middle = 0;
        while (middle < message.Length / 2 && reader.TryReadTag(out uint tag) && reader.TrySkip(tag) && !reader.IsAtEnd)
        {
            middle = reader.Position;
        }

        return middle;
    }
}
