using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Sends the owed samples from storage, one slice at a time and the oldest first. Not thread-safe.</summary>
/// <remarks>A slice is read just before it is sent, and every later write follows it through the WAL. So the last write wins on both sides.</remarks>
internal sealed class BacklogSender(StorageEngine storage, ForwardedData data, ForwardState state, TargetLink link, TimeProvider time)
{
    private const long RecentNs = 60 * Timestamps.NsPerSecond;

    private readonly SliceReader _slices = new(data);
    private readonly EncodedBatch _lines = new();
    private readonly BatchEncoder _encoder = new(data, state.Report);
    private TimeRange _slice = TimeRange.None; // that of the lines
    private TimeRange? _recent; // sent before the rest; null to find it again

    /// <summary>True if a slice must be completed before any newer value is sent.</summary>
    public bool IsPartlySent => _lines.IsPartlySent;

    private OwedRanges Owed => state.Progress.Position.Owed;

    /// <summary>Starts at the end of the WAL, and owes all stored samples.</summary>
    public async Task OweEverythingAsync(CancellationToken cancellationToken)
    {
        _lines.Clear();
        long nowNs = Timestamps.FromDateTimeOffset(time.GetUtcNow());
        await state.Progress.AttachAsync(long.MinValue, nowNs, cancellationToken).ConfigureAwait(false);

        // An open end would also cover the writes to come, which the WAL sends.
        foreach (long startNs in (long[])[nowNs, long.MinValue])
        {
            state.Progress.Complete(data.GapAtStart(new CoveredRange(SeriesCover.All, new TimeRange(startNs, long.MaxValue)), cancellationToken));
        }

        state.Save();
    }

    /// <summary>Drops a slice that lacks samples which have become owed since it was read.</summary>
    public void OnDeferred(TimeRange range)
    {
        if (!range.Intersect(_slice).IsEmpty)
        {
            _lines.Clear();
        }
    }

    /// <summary>Sends one slice, if anything is owed. Returns false if that failed.</summary>
    public async Task<bool> TrySendAsync(CancellationToken cancellationToken)
    {
        if (Owed.IsEmpty)
        {
            return true;
        }

        if (!IsPartlySent)
        {
            await ReadAsync(cancellationToken).ConfigureAwait(false);
        }

        if (!await link.TrySendAsync(_lines, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        state.Progress.Complete(_slice);
        if (Owed.IsEmpty)
        {
            _slices.Reset();
            _lines.Trim();
        }

        return true;
    }

    /// <summary>Makes the newest owed values go first, as they should after an outage.</summary>
    public void StartWithRecent() => _recent = null;

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        state.Expiry.Check(Owed, isReading: true, cancellationToken);
        _recent ??= Owed.Within(new TimeRange(long.MinValue, Timestamps.FromDateTimeOffset(time.GetUtcNow()) + RecentNs)).LastOrDefault() is { } newest
            ? newest.Range with { MinTimeNs = Timestamps.AddSaturating(newest.Range.MaxTimeNs, -RecentNs) }
            : TimeRange.None;
        var notes = new ReadingNotes();
        _slice = _slices.Read(Owed.Within(_recent.Value).FirstOrDefault() ?? Owed.Items[0], link.RequestBytes, notes, cancellationToken);
        _encoder.Encode(_slices.Batch, _lines, seeksCopies: false);
        _slices.Batch.Clear();
        if (notes.Warnings is [string warning, ..])
        {
            state.Report.LoseRange(_slice, warning);
        }

        try
        {
            await storage.SyncAsync(cancellationToken).ConfigureAwait(false); // the target must not get a write that a crash takes from the source
        }
        catch (UnavailableException)
        {
            // A full disk must not stop the backlog.
        }
    }
}
