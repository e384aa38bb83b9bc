using System.Runtime.CompilerServices;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Gives each series to one stream at a time (docs/decisions/0143). Safe for concurrent use.</summary>
/// <remarks>
/// A direct-mapped table of at most 24 MiB, allocated by page. Series are numbered in creation order, so a request like an earlier one reads it sequentially.
/// Of two series in one slot the later one is tracked. The points of an owner take no lock.
/// </remarks>
/// <param name="shardCount">Shards of the engine.</param>
internal sealed class SeriesOwners(int shardCount)
{
    private const int SlotBits = 19;
    private const int PageBits = 10;
    private const int MaxRivals = 1 << 20;

    private readonly Slot[]?[] _pages = new Slot[1 << (SlotBits - PageBits)][];
    private readonly Lock _gate = new();

    // The streams that have lost a series to another one, each with the separate series that it has instead, if any.
    private readonly Dictionary<(SeriesHandle Series, StreamId Stream), Separation> _rivals = [];

    /// <summary>Records a data point if its stream already owns the series, as it does for nearly all points; otherwise call <see cref="TryClaim"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRenew(SeriesHandle series, in StreamId stream, long timeMs, ulong startNs, float total, bool isCumulative)
    {
        uint index = IndexOf(series);
        if (_pages[index >> PageBits] is not { } page)
        {
            return false;
        }

        ref Slot slot = ref page[index & ((1 << PageBits) - 1)];
        if (slot.Tag != TagOf(series) || slot.Owner.Stream != stream)
        {
            return false;
        }

        if (startNs != slot.Owner.StartNs && isCumulative && IsReplica(slot.Owner, timeMs, startNs, total))
        {
            return false;
        }

        if (timeMs >= slot.Owner.TimeMs)
        {
            (slot.Owner.TimeMs, slot.Owner.StartNs, slot.Owner.Total) = (timeMs, startNs, total);
        }

        return true;
    }

    /// <summary>Returns true if a point may be stored in a series, and false if another stream is writing to that.</summary>
    /// <param name="series">The series.</param>
    /// <param name="point">The point.</param>
    /// <param name="hasService">True if its resource names a service.</param>
    /// <param name="other">The latest point of the other stream.</param>
    public bool TryClaim(SeriesHandle series, in StreamPoint point, bool hasService, out StreamPoint other)
    {
        uint index = IndexOf(series);
        Slot[] page = _pages[index >> PageBits] ?? LazyInitializer.EnsureInitialized(ref _pages[index >> PageBits], static () => new Slot[1 << PageBits]);
        ref Slot slot = ref page[index & ((1 << PageBits) - 1)];
        lock (_gate)
        {
            other = slot.Owner;
            bool isTracked = slot.Tag == TagOf(series);
            if (isTracked && other.Stream == point.Stream && point.IsReplicaOf(other))
            {
                return false;
            }

            if (!isTracked || other.Stream == point.Stream)
            {
                slot = new Slot { Tag = TagOf(series), Owner = point };
                return true;
            }

            if (point.RunsBeside(slot.Owner, hasService, isRival: _rivals.ContainsKey((series, point.Stream))))
            {
                return false;
            }

            if (point.TimeMs > slot.Owner.TimeMs)
            {
                AddRival(series, other.Stream, Separation.None);
                slot.Owner = point;
            }

            return true;
        }
    }

    /// <summary>Records that a stream has its own series in place of this one.</summary>
    public void Separate(SeriesHandle series, StreamId stream, Separation by)
    {
        lock (_gate)
        {
            AddRival(series, stream, by);
        }
    }

    /// <summary>Returns what <see cref="Separate"/> recorded, unless that has been forgotten.</summary>
    public Separation SeparationOf(SeriesHandle series, StreamId stream)
    {
        lock (_gate)
        {
            return _rivals.GetValueOrDefault((series, stream));
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)] // start times rarely change
    private static bool IsReplica(in StreamPoint owner, long timeMs, ulong startNs, float total) =>
        new StreamPoint { TimeMs = timeMs, StartNs = startNs, Total = total, IsCumulative = true }.IsReplicaOf(owner);

    private static uint TagOf(SeriesHandle series) => series.Series.Value + 1; // 0 is an empty slot

    private uint IndexOf(SeriesHandle series) => unchecked((series.Series.Value * (uint)shardCount) + series.Shard) & ((1 << SlotBits) - 1);

    private void AddRival(SeriesHandle series, StreamId stream, Separation by)
    {
        if (_rivals.Count == MaxRivals)
        {
            _rivals.Clear(); // the separate series are found again in storage
        }

        _rivals[(series, stream)] = by;
    }

    private struct Slot
    {
        public StreamPoint Owner;
        public uint Tag;
    }
}
