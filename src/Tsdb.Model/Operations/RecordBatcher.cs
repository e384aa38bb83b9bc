using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Records;

namespace Tsdb.Model.Operations;

/// <summary>Stores a batch, which stays valid until the task completes. It withdraws the claims of the records that are rejected.</summary>
internal delegate Task LineSink(RecordBatch batch, CancellationToken cancellationToken);

/// <summary>Writes one sequence of records in batches. It fills a batch while the one before is stored, and reads no further ahead.</summary>
internal sealed class RecordBatcher<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
    TsdbWriteOptions options, string database, WriteClock clock, DuplicateGuard guard, StoredRows stored, int maxBatchBytes, LineSink sink)
{
    // The source may be a channel, which cannot give the records back that were taken from it.
    private static readonly TimeSpan CancellationGrace = TimeSpan.FromSeconds(5);

    private readonly RecordCall _call = new();
    private readonly RecordBatch _overflow = new();
    private RecordBatch _open = new();
    private RecordBatch _inFlight = new();
    private Task _storing = Task.CompletedTask;
    private CancellationToken _abandoned;
    private KeptRecords? _kept;

    /// <summary>True if the sink takes <see cref="RecordRow"/>s, and not line protocol.</summary>
    public bool SendsRows { get; init; }

    /// <summary>Awaits a read of stored rows. It may report that this takes long.</summary>
    public Func<Task, Task> WaitAsync { get; init; } = reading => reading;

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
        finally
        {
            guard.Withdraw([.. _open.Claims, .. _overflow.Claims]); // those that follow a failed batch are never sent
            guard.EndCall(_call);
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
                    using RecordLine line = Encode(source.Current, index);
                    if (stored.MayChange(line, database))
                    {
                        await SettleAsync(line, index).ConfigureAwait(false);
                    }

                    if (!TryAdd(line))
                    {
                        await StartBatchAsync(stop).ConfigureAwait(false);
                        _overflow.MoveTo(_open);
                    }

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
        if (_open.Count > 0)
        {
            (_open, _inFlight) = (_inFlight, _open);
            _storing = StoreAsync(stop);
            _open.Clear();
        }
    }

    private async Task StoreAsync(CancellationTokenSource stop)
    {
        try
        {
            await sink(_inFlight, _abandoned).ConfigureAwait(false);
        }
        catch
        {
            await stop.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    private RecordLine Encode(T record, long index)
    {
        try
        {
            RecordLine line = RecordEncoder<T>.Encode(record, clock, options);
            return TryPlace(line) ? line : throw DuplicateGuard.Rejection(line, StoppedAt(index));
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            throw new ArgumentException($"{StoppedAt(index)} {error.Message}", error);
        }
    }

    private async Task SettleAsync(RecordLine line, long index)
    {
        long claimedNs = line.TimestampNs;
        try
        {
            Task<bool> settling = stored.TrySettleAsync(line, database, _call, _abandoned).AsTask();
            await WaitAsync(settling).ConfigureAwait(false);
            if (!await settling.ConfigureAwait(false))
            {
                throw DuplicateGuard.Rejection(line, StoppedAt(index));
            }
        }
        catch
        {
            guard.Withdraw([line.Claim]);
            throw;
        }

        _kept?.MoveLast(claimedNs, line.TimestampNs);
    }

    // Returns false if the line does not fit. It is then the only record of _overflow.
    private bool TryAdd(RecordLine line)
    {
        ReadOnlySpan<byte> bytes = SendsRows ? line.Row : line.Text;
        bool fits = bytes.Length <= maxBatchBytes - _open.Body.Length;
        (fits ? _open : _overflow).Add(bytes, line);
        return fits;
    }

    private bool TryPlace(RecordLine line)
    {
        ulong series = DuplicateGuard.SeriesOf(line, database);
        if (line.Duplicates != TsdbDuplicates.Keep)
        {
            return guard.TryClaim(line, database, series, _call);
        }

        // Each record is an event of its own, unless its call repeats one that failed.
        ulong record = DuplicateGuard.IdentityOf(line, series);
        _kept ??= guard.KeptRecordsOf(record);
        if (_kept.TryRepeat(record, out long earlierNs))
        {
            line.MoveTo(earlierNs);
            return guard.TryClaim(line, database, series, _call);
        }

        guard.MoveToFreeTime(line, database, series, _call);
        _kept.Add(record, line.TimestampNs);
        return true;
    }

    private static string StoppedAt(long index) => $"The record at index {index} was rejected, and only those before it were written.";
}
