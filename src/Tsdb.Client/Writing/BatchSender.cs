using System.Buffers;
using System.IO.Compression;
using System.Net;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Client.Errors;
using Tsdb.Client.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;

namespace Tsdb.Client.Writing;

/// <summary>Sends the buffered samples and records. One request is in flight at a time, so the last write to a timestamp wins.</summary>
internal sealed class BatchSender(
    TsdbClientOptions options, SampleBuffer buffer, DuplicateGuard guard, StoredRows stored, Connection connection, ClientTelemetry telemetry, ILogger logger)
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
                (RecordBatch settled, PartialWriteException? refused) = await SettleAsync(database, lines, stop).ConfigureAwait(false);
                rejected = PartialWriteException.Combine(rejected, refused);
                if (settled.Count > 0)
                {
                    rejected = PartialWriteException.Combine(rejected, await WriteLinesAsync(database, settled, stop).ConfigureAwait(false));
                }
            }

            buffer.Complete(batch, rejected);
        }
    }

    /// <summary>Sends records past the buffer, so that no other caller can take their rejections. Thread-safe.</summary>
    /// <exception cref="PartialWriteException">The server rejected records.</exception>
    /// <exception cref="UnavailableException">They were unacknowledged for <see cref="TsdbClientOptions.SyncTimeout"/>.</exception>
    public async Task WriteDirectlyAsync(string database, RecordBatch lines, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(options.SyncTimeout, options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            if (await WriteLinesAsync(database, lines, either.Token).ConfigureAwait(false) is { } rejected)
            {
                throw rejected;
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

    // WriteRecord never waits for the server, so its records are compared with the stored rows here. Returns the batch without those that are rejected.
    private async Task<(RecordBatch Lines, PartialWriteException? Rejected)> SettleAsync(string database, RecordBatch lines, CancellationToken stop)
    {
        Dictionary<int, RecordLine> moved = [];
        Dictionary<int, (RecordLine Line, Exception Cause)> refused = [];
        foreach ((int index, RecordLine line) in lines.Unsettled)
        {
            long claimedNs = line.TimestampNs;
            if (await FindRejectionAsync(database, line, stop).ConfigureAwait(false) is { } cause)
            {
                guard.Withdraw([line.Claim]);
                refused.Add(index, (line, cause));
            }
            else if (line.TimestampNs != claimedNs)
            {
                moved.Add(index, line);
            }
        }

        RecordBatch settled = moved.Count + refused.Count == 0 ? lines : lines.Copy(index => !moved.ContainsKey(index) && !refused.ContainsKey(index));
        foreach (RecordLine line in moved.Values)
        {
            settled.Add(line.Text, line);
        }

        if (refused.Count == 0)
        {
            return (settled, null);
        }

        IEnumerable<RejectedSeries> errors = refused.Values.Select(one => new RejectedSeries(Encoding.UTF8.GetString(one.Line.SeriesKey), one.Cause.Message));
        var rejected = new PartialWriteException(refused.Count, errors, refused.Values.First().Cause);
        telemetry.Written(refused.Count, refused.Count);
        ReportLoss(rejected.Message);
        return (settled, rejected);
    }

    private async Task<Exception?> FindRejectionAsync(string database, RecordLine line, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                bool isSettled = await stored.TrySettleAsync(line, database, call: null, stop).ConfigureAwait(false);
                return isSettled ? null : DuplicateGuard.Rejection(line, "The record was rejected.");
            }
            catch (UnavailableException error)
            {
                await PauseAsync(error, stop).ConfigureAwait(false);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                return error; // such as a corrupt row, or an exception of the caller's handler
            }
        }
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
            () => samples.Halves().Select(half => WriteSamplesAsync(half, stop)), stop);
    }

    private Task<PartialWriteException?> WriteLinesAsync(string database, RecordBatch lines, CancellationToken stop)
    {
        string path = $"write?precision=ns&separate=true&db={Uri.EscapeDataString(database)}";
        return WriteAsync(
            Request(path, "text/plain", lines.Body) with { IsInflux = true }, lines.Count, Reject,
            () => lines.Halves().Select(half => WriteLinesAsync(database, half, stop)), stop);

        PartialWriteException Reject(ApiResponse response)
        {
            guard.Withdraw(Rejections.ClaimsOf(lines, response));
            return Rejections.OfLines(lines.Count, response);
        }
    }

    // Each write of the halves starts only when it is enumerated, so they keep their order.
    private async Task<PartialWriteException?> WriteAsync(
        ApiRequest request, int count, Func<ApiResponse, PartialWriteException> rejectionOf, Func<IEnumerable<Task<PartialWriteException?>>> writeHalves,
        CancellationToken stop)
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
        if (rejected is not null)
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
