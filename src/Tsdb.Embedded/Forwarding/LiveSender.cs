using Tsdb.Model.Time;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Sends the samples of the WAL, or gives them up for their footprint if they would delay current values. Not thread-safe.</summary>
internal sealed class LiveSender(WalSource wal, ForwardedData data, ForwardState state, TargetLink link, TimeProvider time) : IDisposable
{
    private const long MaxHeldBytes = 64 << 20;

    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2); // of a backlog that exceeds one batch

    private readonly ForwardBatch _batch = new(data) { MaxBytes = TargetLink.FirstRequestBytes };
    private readonly EncodedBatch _lines = new();
    private readonly BatchEncoder _encoder = new(data, state.Report);
    private WalSampleReader<ForwardedSeries>? _reader;
    private (long TimeNs, WalPosition[] Ends)? _complete; // the batch has all writes before this time, when the WAL ended there
    private long _caughtUpAt = time.GetTimestamp();
    private long _passedBytes; // the bytes of WAL before the position
    private volatile WalPosition[] _passedEnds = [];

    /// <summary>Whether a float may have an exact copy.</summary>
    public required bool StoresStrings { private get; init; }

    /// <summary>Is notified of each range that becomes owed.</summary>
    public required Action<TimeRange> OnDeferred { private get; init; }

    /// <summary>True if all that the last read found has been sent or is owed.</summary>
    public bool IsCaughtUp => _batch.IsEmpty && _complete is not null;

    /// <summary>True if the WAL has grown since then. Any thread may call it.</summary>
    public bool HasNewWrites => !wal.Ends.AsSpan().SequenceEqual(_passedEnds);

    /// <summary>Adds the next writes to the batch.</summary>
    /// <exception cref="WalGoneException">The WAL cannot be read. Call <see cref="Reset"/>.</exception>
    public void Read(CancellationToken cancellationToken)
    {
        if (_reader?.IsBloated == true && IsCaughtUp)
        {
            Reset();
        }

        _batch.MaxBytes = link.IsFailing ? TargetLink.FirstRequestBytes : Math.Max(link.RequestBytes, TargetLink.FirstRequestBytes);
        ReadBatch(cancellationToken);
        TimeSpan lag = time.GetElapsedTime(_caughtUpAt);
        bool cannotCatchUp = _complete is null && (link.IsFailing || lag > MaxDelay);
        if (_batch.IsEmpty)
        {
            Advance();
        }
        else if (cannotCatchUp || lag > SendProgress.MaxLag || _reader!.BytesRead - _passedBytes > MaxHeldBytes)
        {
            Defer(cancellationToken);
        }
    }

    /// <summary>Sends the batch. Returns false, and keeps it, if that failed.</summary>
    public async Task<bool> TrySendAsync(CancellationToken cancellationToken)
    {
        if (_batch.IsEmpty)
        {
            return true;
        }

        _encoder.Encode(_batch, _lines, seeksCopies: StoresStrings);
        if (!await link.TrySendAsync(_lines, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        _batch.Clear();
        _lines.Trim();
        Advance();
        return true;
    }

    /// <summary>Makes the batch and the rest of the WAL owed.</summary>
    /// <exception cref="WalGoneException">As for <see cref="Read"/>.</exception>
    public void Defer(CancellationToken cancellationToken)
    {
        List<CoveredRange> owed = _batch.TakeFootprint(() => ReadBatch(cancellationToken));
        state.Progress.Defer(owed, _reader!.Positions, _complete!.Value.TimeNs);
        owed.ForEach(range => OnDeferred(range.Range));
        Advance();
    }

    /// <summary>Forgets what was read, so that the next read starts at the position.</summary>
    public void Reset()
    {
        Dispose();
        _batch.Clear();
        (_reader, _complete, _passedBytes) = (null, null, 0);
    }

    public void Dispose() => _reader?.Dispose();

    private void ReadBatch(CancellationToken cancellationToken)
    {
        _reader ??= new WalSampleReader<ForwardedSeries>(wal, state.Progress.Position.Wal!, _batch);
        (long, WalPosition[]) before = (Timestamps.FromDateTimeOffset(time.GetUtcNow()), wal.Ends);
        _complete = _reader.Read(cancellationToken) ? before : null;
    }

    private void Advance()
    {
        WalPosition[] positions = _reader!.Positions;
        state.Progress.Update(position => position with { Wal = positions, TimeNs = _complete?.TimeNs ?? position.TimeNs });
        state.Expiry.CheckDeletions(_batch.Deletions, state.Progress.Position.Owed);
        _batch.Deletions.Clear();
        _passedBytes = _reader.BytesRead;
        if (_complete is { } complete)
        {
            (_caughtUpAt, _passedEnds) = (time.GetTimestamp(), complete.Ends);
        }
    }
}
