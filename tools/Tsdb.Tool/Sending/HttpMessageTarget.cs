using System.Net;
using System.Net.Http.Headers;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Sending;

/// <summary>Posts messages to a remote-write endpoint, with retries.</summary>
/// <param name="client">Owned by the target.</param>
/// <param name="uri">The server, or the full address of the endpoint.</param>
/// <param name="stats">Receives counts and rejections.</param>
internal sealed class HttpMessageTarget(HttpClient client, Uri uri, SendStats stats) : IMessageTarget
{
    private const string DefaultPath = "/api/v1/write";

    private readonly Uri _endpoint = uri.AbsolutePath == "/" ? new Uri(uri, DefaultPath + uri.Query) : uri;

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

        await ServerError.ThrowIfFailedAsync(response, cancellationToken);
    }

    /// <inheritdoc/>
    public Task CompleteAsync(CancellationToken cancellationToken) => Task.CompletedTask; // each response confirms durability

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        client.Dispose();
        return ValueTask.CompletedTask;
    }
}
