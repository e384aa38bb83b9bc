using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Tsdb.Model.Collections;
using Tsdb.Model.Records;
using Tsdb.Model.Time;

namespace Tsdb.Model.Operations;

/// <summary>Stores a number of lines, which stay valid until the task completes.</summary>
internal delegate Task LineSink(ReadOnlyMemory<byte> lines, int count, CancellationToken cancellationToken);

/// <summary>Writes one sequence of records in batches. It fills a batch while the one before is stored, and reads no further ahead.</summary>
internal sealed class RecordBatcher<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
    TsdbWriteOptions options, WriteClock clock, Notices notices, int maxBatchBytes, LineSink sink)
{
    private const int ComparedRecords = 1_000_000;

    // The source may be a channel, which cannot give the records back that were taken from it.
    private static readonly TimeSpan CancellationGrace = TimeSpan.FromSeconds(5);

    private readonly RecentPoints? _times = options.Duplicates switch
    {
        TsdbDuplicates.Reject or TsdbDuplicates.Keep => new RecentPoints(ComparedRecords),
        TsdbDuplicates.Overwrite => null,
        _ => throw new ArgumentException($"{options.Duplicates} is not a value of {nameof(TsdbDuplicates)}.", nameof(options)),
    };

    private readonly ArrayBufferWriter<byte> _line = new();
    private ArrayBufferWriter<byte> _open = new();
    private ArrayBufferWriter<byte> _inFlight = new();
    private Task _storing = Task.CompletedTask;
    private CancellationToken _abandoned;
    private int _openCount;

    /// <summary>Completes when all records are stored. If it fails or is canceled, the records that it has taken are stored first.</summary>
    public async Task WriteAsync(IAsyncEnumerable<T> records, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(records);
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

    // FNV-1a. The 32 bits of HashCode would collide among 100,000 series with one time.
    private static ulong HashOf(ReadOnlySpan<byte> key)
    {
        ulong hash = 0xCBF29CE484222325;
        foreach (byte next in key)
        {
            hash = unchecked((hash ^ next) * 0x100000001B3);
        }

        return hash;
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
            await stop.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    private void Encode(T record, long index)
    {
        using RecordLine line = LineOf(record, index);
        long timeNs = _times?.Take(HashOf(line.SeriesKey), line.TimestampNs, PointUse.Whole) ?? line.TimestampNs;
        _line.ResetWrittenCount();
        if (timeNs == line.TimestampNs)
        {
            _line.Write(line.Text);
        }
        else if (options.Duplicates == TsdbDuplicates.Keep)
        {
            _line.Write(line.Text[..line.Text.LastIndexOf((byte)' ')]);
            Encoding.UTF8.GetBytes(FormattableString.Invariant($" {timeNs}\n"), _line);
        }
        else
        {
            throw new TsdbRecordException(
                $"{StoppedAt(index)} It would overwrite an earlier one of {Encoding.UTF8.GetString(line.SeriesKey)} at " +
                $"{Timestamps.ToText(line.TimestampNs)}. Add a tag that tells them apart, or set the option Duplicates to Keep or Overwrite.");
        }
    }

    private RecordLine LineOf(T record, long index)
    {
        try
        {
            return RecordEncoder<T>.Encode(record, clock, notices, options.Measurement);
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            throw new ArgumentException($"{StoppedAt(index)} {error.Message}", error);
        }
    }

    private static string StoppedAt(long index) => $"The record at index {index} was rejected, and only those before it were written.";
}
