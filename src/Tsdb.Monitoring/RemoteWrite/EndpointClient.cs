using System.Globalization;
using System.Net;
using Tsdb.Embedded.Forwarding;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Posts requests to a receiver. Safe for concurrent use.</summary>
internal sealed class EndpointClient(MonitoringServices services, RemoteWriteConfig config) : IDisposable
{
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromMinutes(1);

    private readonly HttpMessageInvoker _client = config.Http.CreateClient(services);

    /// <summary>Makes one attempt.</summary>
    /// <param name="body">The compressed message.</param>
    /// <param name="attempt">The number of earlier attempts.</param>
    /// <param name="cancellationToken">Cancels the request; the only cause of an exception.</param>
    public async Task<Response> PostAsync(byte[] body, int attempt, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(config.Timeout, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using HttpRequestMessage request = CreateRequest(body, attempt);
            using HttpResponseMessage response = await _client.SendAsync(request, either.Token).ConfigureAwait(false);
            string? error = response.IsSuccessStatusCode ? null : await HttpErrors.DescribeAsync(response, either.Token).ConfigureAwait(false);
            bool isRetried = (int)response.StatusCode >= 500 || (response.StatusCode == HttpStatusCode.TooManyRequests && config.Queue.RetriesOn429);
            return new Response(error, isRetried, response.StatusCode, RetryAfterOf(response), WrittenOf(response));
        }
        catch (Exception error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new Response(HttpErrors.Describe(error), IsRetried: true, 0, null, null);
        }
    }

    /// <summary>Posts a message without series that carries a probe, and returns where that ends.</summary>
    public async Task<RouteEnd> PassOnAsync(RouteProbe probe, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RouteProbe.Timeout, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using HttpRequestMessage request = CreateRequest(new RequestEncoder(config.Version, _ => null).Encode([]), attempt: 0);
            request.Headers.Add(RouteProbe.Header, probe.ToString());
            using HttpResponseMessage response = await _client.SendAsync(request, either.Token).ConfigureAwait(false);
            return RouteProbe.EndOf(response);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return RouteEnd.Unknown;
        }
    }

    public void Dispose() => _client.Dispose();

    private static int[]? WrittenOf(HttpResponseMessage response)
    {
        int?[] counts = [.. Enum.GetValues<OutgoingKind>().Select(kind =>
            response.Headers.TryGetValues($"X-Prometheus-Remote-Write-{kind}-Written", out IEnumerable<string>? values)
            && int.TryParse(values.First(), NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? count : (int?)null)];
        return counts.Any(count => count is not null) ? [.. counts.Select(count => count ?? 0)] : null;
    }

    private TimeSpan? RetryAfterOf(HttpResponseMessage response) =>
        RetryAfterHeader.Read(response, services.Time.GetUtcNow()) is { Ticks: > 0 } delay
            ? delay < MaxRetryAfter ? delay : MaxRetryAfter
            : null;

    private HttpRequestMessage CreateRequest(byte[] body, int attempt)
    {
        bool isV1 = config.Version == RemoteWriteVersion.V1;
        var request = new HttpRequestMessage(HttpMethod.Post, config.Url) { Content = new ByteArrayContent(body) };
        request.Content.Headers.TryAddWithoutValidation("Content-Type", "application/x-protobuf" + (isV1 ? "" : $";proto={RemoteWriteConfig.V2Message}"));
        request.Content.Headers.ContentEncoding.Add("snappy");
        request.Headers.Add("X-Prometheus-Remote-Write-Version", isV1 ? "0.1.0" : "2.0.0");
        if (attempt > 0)
        {
            request.Headers.Add("Retry-Attempt", attempt.ToString(CultureInfo.InvariantCulture));
        }

        foreach ((string name, string value) in config.Headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        return request;
    }

    /// <summary>The outcome of an attempt.</summary>
    /// <param name="Error">Why it failed; null on success.</param>
    /// <param name="IsRetried">True if it should be repeated.</param>
    /// <param name="Status">The HTTP status; 0 without a response.</param>
    /// <param name="RetryAfter">The delay that the receiver asks for.</param>
    /// <param name="Written">What a receiver of protocol 2.0 stored, by <see cref="OutgoingKind"/>; null if it does not say.</param>
    public sealed record Response(string? Error, bool IsRetried, HttpStatusCode Status, TimeSpan? RetryAfter, int[]? Written);
}
