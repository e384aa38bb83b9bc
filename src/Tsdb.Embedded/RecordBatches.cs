using System.Diagnostics.CodeAnalysis;
using Tsdb.Ingest;
using Tsdb.Model.Errors;
using Tsdb.Model.Operations;
using Tsdb.Model.Records;

namespace Tsdb.Embedded;

/// <summary>Writes sequences of records, on pool threads.</summary>
internal static class RecordBatches
{
    private const int BatchBytes = 256 << 10;

    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(60); // as for a client

    public static async Task WriteAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        TimeSeriesDatabase database, IAsyncEnumerable<T> records, TsdbWriteOptions options, CancellationToken cancellationToken)
    {
        string name = ApiArguments.Database(options.Database);
        OpenDatabase open = database.Open;
        var batcher = new RecordBatcher<T>(options, name, database.State.Clock, open.RecordNames, BatchBytes, StoreAsync) { SendsRows = true };
        try
        {
            await batcher.WriteAsync(records, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ArgumentException or TsdbRecordException)
        {
            await database.SyncAsync(cancellationToken).ConfigureAwait(false); // the error tells the caller which records are written
            throw;
        }

        await database.SyncAsync(cancellationToken).ConfigureAwait(false);

        async Task StoreAsync(RecordBatch batch, CancellationToken stop)
        {
            WriteReport report = await WriteWithRetriesAsync(database.Open, name, batch.Body, stop).ConfigureAwait(false);
            if (!report.IsComplete)
            {
                throw report is { RefusedSeries: 0, Errors: [var first, ..] } && report.DuplicateLines == report.RefusedLines
                    ? batch.DuplicatesRejected(report.DuplicateLines, first.Line, $"{first.Text}: {first.Reason}")
                    : new TsdbRecordException($"Records in a batch of {batch.Count} were rejected, and no later batch was written: {report.Message}");
            }
        }
    }

    // The storage rejects writes that outrun the disk. It appends a batch whole or not at all, so a retry stores no event twice.
    private static async Task<WriteReport> WriteWithRetriesAsync(OpenDatabase open, string name, ReadOnlyMemory<byte> rows, CancellationToken stop)
    {
        TimeProvider time = open.Options.TimeProvider;
        long started = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await Task.Run(() => open.WriteRowsTo(name, rows.Span), stop).ConfigureAwait(false);
            }
            catch (UnavailableException busy) when (!busy.NeedsRestart && time.GetElapsedTime(started) + busy.RetryAfter < RetryTimeout)
            {
                await Task.Delay(busy.RetryAfter, time, stop).ConfigureAwait(false);
            }
        }
    }
}
