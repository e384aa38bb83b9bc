using System.Buffers;
using System.IO.Compression;
using System.Net;
using Microsoft.Extensions.Logging;
using Tsdb.Client.Errors;
using Tsdb.Client.Transport;
using Tsdb.Model.Errors;

namespace Tsdb.Client.Writing;

/// <summary>Sends the buffered samples and records. One request is in flight at a time, so the last write to a timestamp wins.</summary>
internal sealed class BatchSender(TsdbClientOptions options, SampleBuffer buffer, Connection connection, ClientTelemetry telemetry, ILogger logger)
{
    private static readonly TimeSpan MinRetryDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(1);

    private readonly ArrayBufferWriter<byte> _body = new();
    private readonly bool _compresses = options.CompressWrites ?? !options.Endpoints.All(endpoint => endpoint.IsLoopback);

    /// <summary>Runs until it is canceled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            Batch batch = await buffer.TakeAsync(stop).ConfigureAwait(false);
            PartialWriteException? rejected = null;
            if (batch.Samples is { Count: > 0 } samples)
            {
                _body.ResetWrittenCount();
                samples.Encode(_body);
                ApiRequest request = Request("api/v1/import?precision=ns", "application/stream+json", _body.WrittenMemory);
                rejected = await WriteAsync(request, samples.Count, response => Rejections.Of(samples, response), stop).ConfigureAwait(false);
            }

            foreach (LineBatch lines in batch.Lines)
            {
                string path = $"write?precision=ns&separate=true&db={Uri.EscapeDataString(lines.Database)}";
                ApiRequest request = Request(path, "text/plain", lines.Body) with { IsInflux = true };
                rejected = PartialWriteException.Combine(
                    rejected, await WriteAsync(request, lines.Count, response => Rejections.Of(lines, response), stop).ConfigureAwait(false));
            }

            buffer.Complete(batch, rejected);
        }
    }

    private static ReadOnlyMemory<byte> Compress(ReadOnlyMemory<byte> body)
    {
        var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
        {
            gzip.Write(body.Span);
        }

        return compressed.GetBuffer().AsMemory(0, (int)compressed.Length);
    }

    private ApiRequest Request(string path, string contentType, ReadOnlyMemory<byte> body) => new(path)
    {
        Operation = "write",
        Body = _compresses ? Compress(body) : body,
        ContentType = contentType,
        IsGzip = _compresses,
        IsWrite = true,
        HasNoResult = true,
    };

    private async Task<PartialWriteException?> WriteAsync(
        ApiRequest request, int count, Func<ApiResponse, PartialWriteException> rejectionOf, CancellationToken stop)
    {
        PartialWriteException? rejected;
        try
        {
            ApiResponse response = await SendAsync(request, stop).ConfigureAwait(false);
            rejected = response.Status == HttpStatusCode.NoContent ? null : rejectionOf(response);
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            rejected = new PartialWriteException(count, [], error); // such as an exception of the caller's handler
        }

        telemetry.Written(count, rejected?.RejectedSamples ?? 0);
        if (rejected is not null)
        {
            logger.Lost(rejected.Message);
        }

        return rejected;
    }

    private async Task<ApiResponse> SendAsync(ApiRequest request, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await connection.SendAsync(request, stop).ConfigureAwait(false);
            }
            catch (UnavailableException error)
            {
                var delay = TimeSpan.FromTicks(Math.Clamp(error.RetryAfter.Ticks, MinRetryDelay.Ticks, MaxRetryDelay.Ticks));
                await Task.Delay(delay, options.TimeProvider, stop).ConfigureAwait(false);
            }
        }
    }
}
