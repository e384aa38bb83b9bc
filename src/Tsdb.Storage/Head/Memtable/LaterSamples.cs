using System.Runtime.InteropServices;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Hides the samples that an active memtable gains in the epochs from one on. Safe for concurrent use.</summary>
/// <remarks>
/// The log is read after the chunks, so it lists every later sample in them. A sample is hidden only in the lane or the leaves that it went to, so the value
/// that it overwrote in another lane stays visible. A value that is replaced within a leaf shows at once.
/// </remarks>
internal sealed class LaterSamples
{
    private const int None = -1;

    private readonly ShardMemtable _memtable;
    private readonly long _start;
    private readonly AdditionLog.Page _firstPage;
    private readonly Lock _gate = new(); // guards the fields below
    private readonly Dictionary<uint, int> _lastBySlot = [];
    private readonly List<Addition> _additions = [];
    private AdditionLog.Page _page;
    private long _next;
    private bool _isInHiddenEpoch;

    /// <summary>Starts watching a memtable that the caller holds.</summary>
    public LaterSamples(ShardMemtable memtable)
    {
        _memtable = memtable;
        (_page, _start) = memtable.Additions.Watch();
        (_firstPage, _next) = (_page, _start);
    }

    /// <summary>The first hidden epoch. It must begin after this object is created, and be set before any read.</summary>
    public long FirstEpoch { private get; set; }

    private bool IsUnchanged => _memtable.Additions.Count == _start;

    /// <summary>Stops watching. Call it once.</summary>
    public void Release() => _memtable.Additions.Unwatch(_start);

    /// <summary>Returns true if a series has gained samples while it was watched.</summary>
    public bool Has(uint slot) => Find(slot, before: null) is not null;

    /// <summary>Hides the later samples in the chunks that <see cref="ShardMemtable.CollectChunks"/> has just added from an index on.</summary>
    /// <param name="slot">The series.</param>
    /// <param name="range">The requested range.</param>
    /// <param name="rank">The memtable's first rank.</param>
    /// <param name="chunks">The chunks.</param>
    /// <param name="first">The index of the first.</param>
    /// <param name="before">Set if the leaves are those from before a deletion.</param>
    public void HideFloats(uint slot, TimeRange range, long rank, List<ChunkSlice> chunks, int first, UndeletedSeries? before)
    {
        if (Find(slot, before) is not { } hidden)
        {
            return;
        }

        for (int part = 0; part <= AdditionLog.FloatLeaves; part++)
        {
            Hide(hidden[part], range, rank + part, chunks, first);
        }
    }

    /// <summary>Like <see cref="HideFloats"/>, for <see cref="ShardMemtable.CollectOpaque"/>.</summary>
    public void HideOpaque(uint slot, TimeRange range, long rank, List<ChunkSlice> chunks, int first, UndeletedSeries? before) =>
        Hide(Find(slot, before)?[AdditionLog.OpaqueLeaves], range, rank, chunks, first);

    /// <summary>Adds the samples that are hidden so far to a watch.</summary>
    public void CopyHidden(WriteWatch watch)
    {
        (AdditionLog.Page page, long epoch) = (_firstPage, -1);
        for (long next = _start, count = _memtable.Additions.Count; next < count; next++)
        {
            AdditionLog.Entry entry = EntryAt(ref page, next);
            if (entry.Part == AdditionLog.EpochStart)
            {
                epoch = entry.TimeNs;
            }
            else if (epoch >= FirstEpoch)
            {
                watch.Add(epoch, new WrittenSample(entry.TimeNs, entry.Slot, IsOpen: entry.Part < AdditionLog.FloatLeaves));
            }
        }
    }

    private static AdditionLog.Entry EntryAt(ref AdditionLog.Page page, long index)
    {
        while (index >= page.End)
        {
            page = page.Next!;
        }

        return page.Entries[index - page.Start];
    }

    private static void Hide(List<TimeRange>? hidden, TimeRange range, long rank, List<ChunkSlice> chunks, int first)
    {
        if (hidden is not null)
        {
            MaskedChunks.Hide(HiddenTimes.Of([.. hidden]), range, chunks, first, chunk => chunk.Rank == rank);
        }
    }

    // Returns the hidden times of a series by part; null if it has not changed.
    private List<TimeRange>?[]? Find(uint slot, UndeletedSeries? before)
    {
        if (IsUnchanged)
        {
            return null;
        }

        lock (_gate)
        {
            ReadLog();
            return _lastBySlot.TryGetValue(slot, out int last) ? HiddenTimesFrom(last, before?.AdditionCount ?? long.MaxValue) : null;
        }
    }

    // An entry of a lane lasts until the next one. That may be of a visible epoch, if its writer came to this shard late.
    // The leaves lack the entries from leavesEnd on. Such an entry may have the time of a deleted sample, which must stay visible.
    private List<TimeRange>?[] HiddenTimesFrom(int last, long leavesEnd)
    {
        var hidden = new List<TimeRange>?[AdditionLog.OpaqueLeaves + 1];
        Span<long> laneEndsNs = stackalloc long[AdditionLog.FloatLeaves];
        laneEndsNs.Fill(long.MaxValue);
        for (int index = last; index != None; index = _additions[index].Previous)
        {
            (long timeNs, long entry, _, byte part, bool isHidden) = _additions[index];
            long endNs = timeNs;
            if (part < AdditionLog.FloatLeaves)
            {
                (endNs, laneEndsNs[part]) = (laneEndsNs[part], timeNs - 1);
            }

            if (isHidden && (part < AdditionLog.FloatLeaves || entry < leavesEnd))
            {
                (hidden[part] ??= []).Add(new TimeRange(timeNs, endNs));
            }
        }

        return hidden;
    }

    private void ReadLog()
    {
        for (long count = _memtable.Additions.Count; _next < count; _next++)
        {
            AdditionLog.Entry entry = EntryAt(ref _page, _next);
            if (entry.Part == AdditionLog.EpochStart)
            {
                _isInHiddenEpoch = entry.TimeNs >= FirstEpoch;
                continue;
            }

            ref int last = ref CollectionsMarshal.GetValueRefOrAddDefault(_lastBySlot, entry.Slot, out bool exists);
            _additions.Add(new Addition(entry.TimeNs, _next, exists ? last : None, entry.Part, _isInHiddenEpoch));
            last = _additions.Count - 1;
        }
    }

    /// <summary>An entry with its position in the log, and the index of the previous one of its series.</summary>
    private readonly record struct Addition(long TimeNs, long Entry, int Previous, byte Part, bool IsHidden);
}
