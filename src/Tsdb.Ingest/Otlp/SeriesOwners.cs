using System.Runtime.CompilerServices;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Tracks which stream last wrote to each series, to detect distinct streams that map to one series. Safe for concurrent use.</summary>
/// <remarks>
/// A direct-mapped table of at most 16 MiB, allocated by page. Series are numbered in creation order, so a request like an earlier one reads it sequentially.
/// Of two series in one slot the later one is tracked. Only a change of owner takes the lock.
/// </remarks>
/// <param name="shardCount">Shards of the engine.</param>
internal sealed class SeriesOwners(int shardCount)
{
    private const int SlotBits = 19;
    private const int PageBits = 10;
    private const long UnrelatedMs = 60 * 60 * 1000; // streams further apart than this are not concurrent
    private const uint AlternationSeconds = 15 * 60; // one change of owner is a restart; a second one within this time is a collision

    private readonly Slot[]?[] _pages = new Slot[1 << (SlotBits - PageBits)][];
    private readonly Lock _gate = new();
    private uint _lastRequest;

    /// <summary>Returns a number for a new request.</summary>
    public uint NextRequest() => Interlocked.Increment(ref _lastRequest);

    /// <summary>Records a data point if its stream already owns the series, as it does for nearly all points; otherwise call <see cref="Claim"/>.</summary>
    /// <param name="series">Its series.</param>
    /// <param name="stream">Its stream.</param>
    /// <param name="timeMs">Its time.</param>
    /// <param name="request">The number of its request.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRenew(SeriesHandle series, in StreamId stream, long timeMs, uint request)
    {
        uint index = IndexOf(series);
        if (_pages[index >> PageBits] is not { } page)
        {
            return false;
        }

        ref Slot slot = ref page[index & ((1 << PageBits) - 1)];
        if (slot.Tag != TagOf(series) || slot.Stream != stream)
        {
            return false;
        }

        slot.TimeMs = Math.Max(slot.TimeMs, timeMs);
        slot.Request = request;
        return true;
    }

    /// <summary>Records a data point that <see cref="TryRenew"/> did not, and returns how it overlaps with other streams.</summary>
    /// <param name="series">Its series.</param>
    /// <param name="stream">Its stream.</param>
    /// <param name="point">The point.</param>
    /// <param name="request">The number of its request.</param>
    /// <param name="other">The other stream, if there is an overlap.</param>
    public StreamOverlap Claim(SeriesHandle series, StreamId stream, in PointFields point, uint request, out StreamId other)
    {
        uint index = IndexOf(series);
        Slot[] page = _pages[index >> PageBits] ?? LazyInitializer.EnsureInitialized(ref _pages[index >> PageBits], static () => new Slot[1 << PageBits]);
        ref Slot slot = ref page[index & ((1 << PageBits) - 1)];
        var claim = new Slot { Tag = TagOf(series), Stream = stream, Request = request, TimeMs = point.TimeMs };
        lock (_gate)
        {
            other = slot.Stream;
            if (slot.Tag != claim.Tag || slot.Stream == stream)
            {
                slot = claim;
                return StreamOverlap.None;
            }

            return Contest(ref slot, claim, point.StartMs);
        }
    }

    private static uint TagOf(SeriesHandle series) => series.Series.Value + 1; // 0 is an empty slot

    private uint IndexOf(SeriesHandle series) => unchecked((series.Series.Value * (uint)shardCount) + series.Shard) & ((1 << SlotBits) - 1);

    private static StreamOverlap Contest(ref Slot owner, Slot claim, long startMs)
    {
        if (claim.TimeMs == owner.TimeMs)
        {
            return StreamOverlap.SameTimestamp;
        }

        claim.ChangedSeconds = unchecked((uint)(claim.TimeMs / 1000));
        bool isConcurrent = Math.Abs(claim.TimeMs - owner.TimeMs) <= UnrelatedMs
            && (claim.Request == owner.Request
                || claim.TimeMs < owner.TimeMs
                || (startMs > 0 && startMs < owner.TimeMs)
                || (owner.ChangedSeconds != 0 && unchecked(claim.ChangedSeconds - owner.ChangedSeconds) <= AlternationSeconds)
                || (claim.Stream.Resource != owner.Stream.Resource && !claim.Stream.HasService));
        if (claim.TimeMs > owner.TimeMs)
        {
            owner = claim;
        }

        return isConcurrent ? StreamOverlap.Interleaved : StreamOverlap.None;
    }

    private struct Slot
    {
        public long TimeMs; // of the owner's newest point
        public StreamId Stream;
        public uint Tag;
        public uint Request;
        public uint ChangedSeconds; // when the owner replaced another stream; 0 if it did not
    }
}
