using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Http;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The decompressed response of one scrape, in a pooled buffer. Not thread-safe.</summary>
/// <param name="budget">Bounds the memory of all large bodies.</param>
internal sealed class ScrapeBody(ScrapeBody.Budget budget) : IDisposable
{
    /// <summary>A body up to this size is not charged to the budget, so that oversized targets cannot fail ordinary ones.</summary>
    public const int SmallBytes = 4 << 20;

    private const int FirstBytes = 16 << 10;

    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private byte[] _buffer = [];

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Bytes => _buffer.AsSpan(0, Length);

    /// <summary>The media type of one of the <see cref="ScrapeProtocol"/>s.</summary>
    public string MediaType { get; private set; } = ScrapeProtocol.TextType;

    /// <summary>Requests a target, and reads the response.</summary>
    /// <param name="client">The job's client.</param>
    /// <param name="job">The job.</param>
    /// <param name="target">The target.</param>
    /// <param name="expectedBytes">The length of its last body.</param>
    /// <param name="timeout">Canceled at the scrape timeout.</param>
    /// <exception cref="ScrapeException">The scrape fails.</exception>
    public async Task FetchAsync(HttpMessageInvoker client, ScrapeConfig job, ScrapeTarget target, int expectedBytes, CancellationToken timeout)
    {
        try
        {
            using HttpRequestMessage request = RequestOf(job, target);
            using HttpResponseMessage response = await client.SendAsync(request, timeout).ConfigureAwait(false);
            if (response.StatusCode != HttpStatusCode.OK)
            {
                throw new ScrapeException($"server returned HTTP status {(int)response.StatusCode} {response.ReasonPhrase}".TrimEnd());
            }

            string type = HeaderOf(response, "Content-Type").Split(';')[0].Trim().ToLowerInvariant();
            MediaType = type is ScrapeProtocol.ProtobufType or ScrapeProtocol.OpenMetricsType or ScrapeProtocol.TextType
                ? type
                : job.Fallback?.MediaType ?? ScrapeProtocol.TextType;
            using Stream content = await response.Content.ReadAsStreamAsync(timeout).ConfigureAwait(false);
            using Stream? inflated = HeaderOf(response, "Content-Encoding") == "gzip" ? new GZipStream(content, CompressionMode.Decompress) : null;
            await ReadAsync(inflated ?? content, job.Settings.BodySizeLimit, expectedBytes, timeout).ConfigureAwait(false);

            // Inflating stops at the end of the gzip data, but a connection is reused only after the end of the response.
            await content.CopyToAsync(Stream.Null, bufferSize: 256, timeout).ConfigureAwait(false);
        }
        catch (InvalidDataException)
        {
            throw new ScrapeException("the body is not valid gzip, although its Content-Encoding says so");
        }
        catch (Exception error) when (error is HttpRequestException or IOException or OperationCanceledException)
        {
            throw new ScrapeException(timeout.IsCancellationRequested
                ? $"the scrape timed out after {Model.Time.PrometheusDuration.Format(target.Timeout)}"
                : HttpErrors.Describe(error));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Replace([]);

    private static string HeaderOf(HttpResponseMessage response, string name) =>
        response.Content.Headers.NonValidated.TryGetValues(name, out HeaderStringValues values) ? values.ToString() : "";

    private static HttpRequestMessage RequestOf(ScrapeConfig job, ScrapeTarget target)
    {
        string text = HttpUrls.WithHost(target.Url);
        var request = new HttpRequestMessage(HttpMethod.Get, Uri.TryCreate(text, Verbatim, out Uri? url) && url.Scheme is "http" or "https"
            ? url.AbsolutePath.Length > 0 ? url : new Uri(text)
            : throw new ScrapeException("the scrape URL is not a valid http or https URL"));
        request.Headers.TryAddWithoutValidation("Accept", job.Accept);
        request.Headers.TryAddWithoutValidation("Accept-Encoding", job.IsCompressed ? "gzip" : "identity");
        request.Headers.TryAddWithoutValidation("X-Prometheus-Scrape-Timeout-Seconds", target.Timeout.TotalSeconds.ToString(CultureInfo.InvariantCulture));
        return request;
    }

    private async Task ReadAsync(Stream body, long jobLimit, int expectedBytes, CancellationToken timeout)
    {
        long limit = jobLimit > 0 && jobLimit < budget.MaxBodyBytes ? jobLimit : budget.MaxBodyBytes;
        for (int read = 1; read > 0; Length += read)
        {
            if (Length > limit)
            {
                string setting = limit == jobLimit ? "body_size_limit" : "--scrape-max-body-bytes";
                throw new ScrapeException($"body size limit exceeded: more than {limit} bytes ({setting})", "body_size_limit");
            }

            if (Length == _buffer.Length)
            {
                Grow((int)Math.Min(limit + 1, Math.Max(2L * Length, Math.Clamp(expectedBytes + 1, FirstBytes, SmallBytes))));
            }

            read = await body.ReadAsync(_buffer.AsMemory(Length), timeout).ConfigureAwait(false);
        }
    }

    private void Grow(int bytes)
    {
        if (bytes > SmallBytes && !budget.TryTake(bytes))
        {
            throw new ScrapeException("too many large bodies are being read concurrently (--scrape-max-body-bytes)", "body_size_limit");
        }

        byte[] larger = bytes > SmallBytes ? GC.AllocateUninitializedArray<byte>(bytes) : ArrayPool<byte>.Shared.Rent(bytes);
        Bytes.CopyTo(larger);
        Replace(larger);
    }

    private void Replace(byte[] buffer)
    {
        if (_buffer.Length > SmallBytes)
        {
            budget.Give(_buffer.Length);
        }
        else
        {
            ArrayPool<byte>.Shared.Return(_buffer);
        }

        _buffer = buffer;
    }

    /// <summary>The memory of all large bodies, which is enough for two of the largest while they grow. Safe for concurrent use.</summary>
    /// <param name="maxBodyBytes">The largest body.</param>
    internal sealed class Budget(long maxBodyBytes)
    {
        private long _taken;

        public long MaxBodyBytes => maxBodyBytes;

        public bool TryTake(int bytes)
        {
            bool fits = Interlocked.Add(ref _taken, bytes) <= 4 * maxBodyBytes;
            Give(fits ? 0 : bytes);
            return fits;
        }

        public void Give(int bytes) => Interlocked.Add(ref _taken, -bytes);
    }
}
