using System.Buffers;
using System.IO.Compression;
using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Client.Errors;
using Tsdb.Client.Transport;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Errors;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;

namespace Tsdb.Client.Writing;

/// <summary>Sends the buffered samples and records. One request is in flight at a time, so the last write to a timestamp wins.</summary>
internal sealed class BatchSender(TsdbClientOptions options, SampleBuffer buffer, Connection connection, ClientTelemetry telemetry, ILogger logger)
{
    private static readonly TimeSpan MinRetryDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(1);

    private readonly ArrayBufferWriter<byte> _body = new();
    private readonly string _importPath =
        $"api/v1/import?precision=ns{(options.Database is null or SchemaNames.DefaultDatabase ? "" : $"&db={Uri.EscapeDataString(options.Database)}")}";

    private readonly bool _compresses = options.CompressWrites ?? !options.Endpoints.All(endpoint => endpoint.IsLoopback);

    /// <summary>Runs until it is canceled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            Batch batch = await buffer.TakeAsync(stop).ConfigureAwait(false);
            PartialWriteException? rejected = batch.Samples.Count > 0 ? await WriteSamplesAsync(batch.Samples, stop).ConfigureAwait(false) : null;
            foreach ((string database, RecordBatch lines) in batch.Lines)
            {
                rejected = PartialWriteException.Combine(rejected, await WriteLinesAsync(database, lines, isOfCall: false, stop).ConfigureAwait(false));
            }

            buffer.Complete(batch, rejected);
        }
    }

    /// <summary>Sends records past the buffer, so that no other caller can take their rejections. Thread-safe.</summary>
    /// <exception cref="TsdbRecordException">Records would have changed other rows.</exception>
    /// <exception cref="PartialWriteException">The server rejected records for another reason.</exception>
    /// <exception cref="UnavailableException">They were unacknowledged for <see cref="TsdbClientOptions.SyncTimeout"/>.</exception>
    public async Task WriteDirectlyAsync(string database, RecordBatch lines, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(options.SyncTimeout, options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            if (await WriteLinesAsync(database, lines, isOfCall: true, either.Token).ConfigureAwait(false) is { } rejected)
            {
                throw rejected.InnerException as TsdbRecordException ?? (Exception)rejected;
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new UnavailableException(
                $"{lines.Count} records are unacknowledged ({connection.WriteFailure ?? "no response"}). They are not retried, and later ones were not sent.",
                options.StallTimeout);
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

    private Task PauseAsync(UnavailableException error, CancellationToken stop) =>
        Task.Delay(TimeSpan.FromTicks(Math.Clamp(error.RetryAfter.Ticks, MinRetryDelay.Ticks, MaxRetryDelay.Ticks)), options.TimeProvider, stop);

    private ApiRequest Request(string path, string contentType, ReadOnlyMemory<byte> body) => new(path)
    {
        Operation = "write",
        Body = _compresses ? Compress(body) : body,
        ContentType = contentType,
        IsGzip = _compresses,
        IsWrite = true,
        HasNoResult = true,
    };

    private Task<PartialWriteException?> WriteSamplesAsync(ImportBatch samples, CancellationToken stop)
    {
        _body.ResetWrittenCount();
        samples.Encode(_body);
        return WriteAsync(
            Request(_importPath, "application/stream+json", _body.WrittenMemory), samples.Count, response => Rejections.Of(samples, response),
            () => samples.Halves().Select(half => WriteSamplesAsync(half, stop)), isOfCall: false, stop);
    }

    // The ID lets the server store the events of a batch once, however often it is sent.
    private Task<PartialWriteException?> WriteLinesAsync(string database, RecordBatch lines, bool isOfCall, CancellationToken stop)
    {
        string path = $"write?precision=ns&separate=true&db={Uri.EscapeDataString(database)}"
            + $"&{RuleChoice.Parameter}={new RuleChoice(RowSource.Records)}&{BatchId.Parameter}={BatchId.Draw():x}";
        return WriteAsync(
            Request(path, "text/plain", lines.Body) with { IsInflux = true }, lines.Count, response => Rejections.OfLines(lines, response, isOfCall),
            () => lines.Halves().Select(half => WriteLinesAsync(database, half, isOfCall, stop)), isOfCall, stop);
    }

    // Each write of the halves starts only when it is enumerated, so they keep their order.
    private async Task<PartialWriteException?> WriteAsync(
        ApiRequest request, int count, Func<ApiResponse, PartialWriteException> rejectionOf, Func<IEnumerable<Task<PartialWriteException?>>> writeHalves,
        bool isOfCall, CancellationToken stop)
    {
        PartialWriteException? rejected = null;
        bool isTooLarge = false;
        try
        {
            ApiResponse response = await SendAsync(request, stop).ConfigureAwait(false);
            isTooLarge = count > 1 && response.Status == HttpStatusCode.RequestEntityTooLarge;
            rejected = isTooLarge || response.Status == HttpStatusCode.NoContent ? null : rejectionOf(response);
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            rejected = new PartialWriteException(count, [], error); // such as an exception of the caller's handler
        }

        if (isTooLarge)
        {
            foreach (Task<PartialWriteException?> half in writeHalves())
            {
                rejected = PartialWriteException.Combine(rejected, await half.ConfigureAwait(false));
            }

            return rejected;
        }

        telemetry.Written(count, rejected?.RejectedSamples ?? 0);
        if (rejected is not null && !(isOfCall && rejected.InnerException is TsdbRecordException)) // the caller expects that exception
        {
            ReportLoss(rejected.Message);
        }

        return rejected;
    }

    // A program without a logger that never syncs would not learn of the loss.
    private void ReportLoss(string reason)
    {
        if (options.LoggerFactory == NullLoggerFactory.Instance)
        {
            StandardError.Write($"Samples are lost. {reason}");
        }
        else
        {
            logger.Lost(reason);
        }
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
                await PauseAsync(error, stop).ConfigureAwait(false);
            }
        }
    }
}
