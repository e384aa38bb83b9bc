using System.Net;
using System.Net.Http.Headers;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Tool.Sending;

/// <summary>Posts messages to a remote-write endpoint, retrying after 429 and 503.</summary>
/// <param name="client">Owned by the target.</param>
/// <param name="uri">The server, or the full address of the endpoint.</param>
/// <param name="stats">Receives counts and rejections.</param>
/// <param name="time">Waits between attempts.</param>
internal sealed class HttpMessageTarget(HttpClient client, Uri uri, SendStats stats, TimeProvider time) : IMessageTarget
{
    private const int MaxAttempts = 30;
    private const string DefaultPath = "/api/v1/write";

    private readonly Uri _endpoint = uri.AbsolutePath == "/" ? new Uri(uri, DefaultPath) : uri;

    /// <inheritdoc/>
    public async Task WriteAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        byte[] body = SnappyBlock.Encode(message.Span);
        for (int attempt = 1; ; attempt++)
        {
            using var content = new ByteArrayContent(body);
            content.Headers.ContentType = new MediaTypeHeaderValue("application/x-protobuf");
            content.Headers.ContentEncoding.Add("snappy");
            content.Headers.Add("X-Prometheus-Remote-Write-Version", "0.1.0");
            using HttpResponseMessage response = await client.PostAsync(_endpoint, content, cancellationToken);
            if (response.IsSuccessStatusCode)
            {
                return;
            }

            string responseText = (await response.Content.ReadAsStringAsync(cancellationToken)).Trim();
            if (response.StatusCode == HttpStatusCode.BadRequest)
            {
                stats.AddPartial([responseText]);
                return;
            }

            bool isBusy = response.StatusCode is HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests;
            if (!isBusy || attempt == MaxAttempts)
            {
                throw new HttpRequestException($"{_endpoint} returned {(int)response.StatusCode} {response.ReasonPhrase}: {responseText}");
            }

            stats.AddRetry();
            await Task.Delay(RetryDelay.After(response, attempt), time, cancellationToken);
        }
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
