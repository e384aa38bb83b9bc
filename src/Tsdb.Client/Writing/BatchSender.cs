using System.Buffers;
using System.IO.Compression;
using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Tsdb.Client.Errors;
using Tsdb.Client.Transport;
using Tsdb.Model.Errors;

namespace Tsdb.Client.Writing;

/// <summary>Sends the buffered samples. One request is in flight at a time, so the last write to a timestamp wins.</summary>
internal sealed class BatchSender(TsdbClientOptions options, SampleBuffer buffer, Connection connection, ILogger logger)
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
            ImportBatch batch = await buffer.TakeAsync(stop).ConfigureAwait(false);
            PartialWriteException? rejected;
            try
            {
                ApiResponse response = await SendAsync(batch, stop).ConfigureAwait(false);
                rejected = response.Status == HttpStatusCode.NoContent ? null : RejectionOf(batch, response);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                rejected = new PartialWriteException(batch.Count, [], error); // such as an exception of the caller's handler
            }

            buffer.Complete(batch, rejected);
            if (rejected is not null)
            {
                logger.Lost(rejected.Message);
            }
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

    private static PartialWriteException RejectionOf(ImportBatch batch, ApiResponse response)
    {
        if (response.FindObject() is not { } root || !root.TryGetProperty("written", out JsonElement written)
            || !root.TryGetProperty("errors", out JsonElement errors))
        {
            return new PartialWriteException(batch.Count, [], response.ToError());
        }

        // A series that a shard group rejected has no line number, and may be counted as written.
        RejectedSeries[] series =
        [
            .. errors.EnumerateArray().Select(error => new RejectedSeries(
                batch.SeriesOf(error.GetProperty("line").GetInt64())?.Labels.ToString() ?? $"{error.GetProperty("text")}", $"{error.GetProperty("reason")}")),
        ];
        return new PartialWriteException(Math.Max(batch.Count - written.GetInt64(), series.Length), series, response.ToError());
    }

    private async Task<ApiResponse> SendAsync(ImportBatch batch, CancellationToken stop)
    {
        _body.ResetWrittenCount();
        batch.Encode(_body);
        var request = new ApiRequest("api/v1/import?precision=ns")
        {
            Body = _compresses ? Compress(_body.WrittenMemory) : _body.WrittenMemory,
            ContentType = "application/stream+json",
            IsGzip = _compresses,
            IsWrite = true,
        };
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
