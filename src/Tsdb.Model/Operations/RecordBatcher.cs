using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Collections;
using Tsdb.Model.Records;

namespace Tsdb.Model.Operations;

/// <summary>Stores a number of lines, which stay valid until the task completes.</summary>
internal delegate Task LineSink(ReadOnlyMemory<byte> lines, int count, CancellationToken cancellationToken);

/// <summary>Writes one sequence of records in batches. It fills a batch while the one before is stored, and reads no further ahead.</summary>
internal sealed class RecordBatcher<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
    TsdbWriteOptions options, string database, WriteClock clock, DuplicateGuard guard, int maxBatchBytes, LineSink sink)
{
    private const int ComparedRecords = 1_000_000;

    // The source may be a channel, which cannot give the records back that were taken from it.
    private static readonly TimeSpan CancellationGrace = TimeSpan.FromSeconds(5);

    private readonly RecentPoints _ownPoints = new(ComparedRecords); // of this call, whereas the guard also has those of other calls
    private readonly ArrayBufferWriter<byte> _line = new();
    private ArrayBufferWriter<byte> _open = new();
    private ArrayBufferWriter<byte> _inFlight = new();
    private Task _storing = Task.CompletedTask;
    private CancellationToken _abandoned;
    private KeptRecords? _kept;
    private int _openCount;

    /// <summary>True if the sink takes <see cref="RecordRow"/>s, and not line protocol.</summary>
    public bool SendsRows { get; init; }

    /// <summary>Completes when all records are stored. If it fails or is canceled, the records that it has taken are stored first.</summary>
    public async Task WriteAsync(IAsyncEnumerable<T> records, CancellationToken cancellationToken)
    {
        try
        {
            await WriteAllAsync(records, cancellationToken).ConfigureAwait(false);
        }
        catch when (_kept is not null)
        {
            guard.AddFailedCall(_kept);
            throw;
        }
    }

    private async Task WriteAllAsync(IAsyncEnumerable<T> records, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(records);
        DuplicateGuard.Checked(options.Duplicates, nameof(options));
        cancellationToken.ThrowIfCancellationRequested();
        using var grace = new CancellationTokenSource();
        using CancellationTokenRegistration onCancel = cancellationToken.Register(() => grace.CancelAfter(CancellationGrace));
        _abandoned = grace.Token;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            IAsyncEnumerator<T> source = records.GetAsyncEnumerator(stop.Token);
            await using (source.ConfigureAwait(false))
            {
                for (long index = 0; await MoveNextAsync(source, stop).ConfigureAwait(false); index++)
                {
                    Encode(source.Current, index);
                    if (_line.WrittenCount > maxBatchBytes - _open.WrittenCount)
                    {
                        await StartBatchAsync(stop).ConfigureAwait(false);
                    }

                    _open.Write(_line.WrittenSpan);
                    _openCount++;
                    stop.Token.ThrowIfCancellationRequested();
                }
            }
        }
        finally
        {
            // The error of a batch replaces the cancellation that it caused.
            await StartBatchAsync(stop).ConfigureAwait(false);
            await _storing.ConfigureAwait(false);
        }
    }

    private ValueTask<bool> MoveNextAsync(IAsyncEnumerator<T> source, CancellationTokenSource stop)
    {
        ValueTask<bool> next = source.MoveNextAsync();
        return next.IsCompleted ? next : new ValueTask<bool>(StoreWhileWaitingAsync(next.AsTask(), stop));
    }

    // The next record may take hours. This must not throw before it arrives, because a running enumerator cannot be disposed.
    private async Task<bool> StoreWhileWaitingAsync(Task<bool> next, CancellationTokenSource stop)
    {
        if (await Task.WhenAny(next, _storing).ConfigureAwait(false) != next && _storing.IsCompletedSuccessfully)
        {
            await StartBatchAsync(stop).ConfigureAwait(false);
        }

        return await next.ConfigureAwait(false);
    }

    private async Task StartBatchAsync(CancellationTokenSource stop)
    {
        await _storing.ConfigureAwait(false);
        if (_openCount > 0)
        {
            (_open, _inFlight) = (_inFlight, _open);
            _storing = StoreAsync(_openCount, stop);
            _open.ResetWrittenCount();
            _openCount = 0;
        }
    }

    private async Task StoreAsync(int count, CancellationTokenSource stop)
    {
        try
        {
            await sink(_inFlight.WrittenMemory, count, _abandoned).ConfigureAwait(false);
        }
        catch
        {
            guard.ReleaseAll(); // the caller may correct the records, and write them again
            await stop.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    private void Encode(T record, long index)
    {
        try
        {
            using RecordLine line = RecordEncoder<T>.Encode(record, clock, options);
            if (!TryPlace(line))
            {
                throw DuplicateGuard.Rejection(line, StoppedAt(index));
            }

            _line.ResetWrittenCount();
            _line.Write(SendsRows ? line.Row : line.Text);
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            throw new ArgumentException($"{StoppedAt(index)} {error.Message}", error);
        }
    }

    private bool TryPlace(RecordLine line)
    {
        (ulong series, long timeNs) = (DuplicateGuard.SeriesOf(line, database), line.TimestampNs);
        if (line.Duplicates == TsdbDuplicates.Keep)
        {
            Keep(line, series);
            return true;
        }

        // Two equal records of one call are two readings. An equal record of an earlier call is the same one, so that a call can be repeated.
        bool isFree = line.Duplicates == TsdbDuplicates.Overwrite || _ownPoints.Take(series, timeNs, PointUse.Whole) == timeNs;
        return isFree && guard.TryClaim(line, database, series, out _);
    }

    // Each record is an event of its own, unless its call repeats one that failed.
    private void Keep(RecordLine line, ulong series)
    {
        ulong record = DuplicateGuard.IdentityOf(line, series);
        _kept ??= guard.StartCall(record);
        if (_kept.TryRepeat(record, out long earlierNs))
        {
            line.MoveTo(earlierNs);
            _ownPoints.Set(series, earlierNs, PointUse.Whole);
            guard.TryClaim(line, database, series, out _);
            return;
        }

        // The time must be free in both: the guard knows other calls, but has a shorter memory.
        long ownNs = _ownPoints.Take(series, line.TimestampNs, PointUse.Whole);
        do
        {
            line.MoveTo(ownNs);
            guard.MoveToFreeTime(line, database, series);
            ownNs = line.TimestampNs == ownNs ? ownNs : _ownPoints.Take(series, line.TimestampNs, PointUse.Whole);
        }
        while (line.TimestampNs != ownNs);
        _kept.Add(record, ownNs);
    }

    private static string StoppedAt(long index) => $"The record at index {index} was rejected, and only those before it were written.";
}
