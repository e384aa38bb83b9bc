using Tsdb.Codecs;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>
/// The samples written to a shard since its last rotation, in native memory: open and closed Gorilla chunks, leaves of late samples, and opaque values.
/// </summary>
/// <remarks>
/// A sample goes to the first <see cref="ChunkLane"/> in which it is the newest of its series. Clients with several connections deliver whole
/// requests slightly out of order; each request continues one of the lanes, at the cost of an in-order append. A sample that fits no lane goes to a leaf.
/// So for equal timestamps a later lane holds a later write, and a leaf the latest. This order is the rank.
/// <para>
/// Thread safety: one writer at a time appends, under the shard lock; the other members are lock-free and may be called from any thread.
/// A reader of slices or slots must hold a reference (<see cref="TryAcquire"/>) until it is done with the bytes. The owner holds the initial
/// reference and calls <see cref="Release"/> once; the last release frees the memory. Outgrown pieces are reused only while the owner is the
/// sole holder, so a long-held reference costs memory.
/// </para>
/// <para>
/// Native memory per series and lane: a 64 B hot line, a chunk piece of 32 B to 1 KiB, and a node of 35 B on average. There are no managed objects
/// per series, chunk or sample.
/// </para>
/// </remarks>
internal sealed unsafe class ShardMemtable
{
    /// <summary>The default size at which a memtable is full.</summary>
    public const long DefaultLimitBytes = 96L << 20;

    /// <summary>The number of ranks that a memtable uses, starting at the one passed to <see cref="CollectChunks"/>.</summary>
    public const int RankCount = LaneCount + 1;

    // The first lane holds in-order samples; two more absorb nearly all reordering caused by 4 connections.
    private const int LaneCount = 3;

    // Samples per prefetch batch: enough for the first cache line to arrive by the time the last is requested.
    private const int GroupLength = 64;

    private readonly NativeArena _arena = new();
    private readonly ReferenceCount _holders = new();
    private readonly SizeLimit _limit;
    private readonly PieceAllocator _pieces;
    private readonly ChunkLane _inOrder;
    private readonly ChunkLane?[] _lanes = new ChunkLane?[LaneCount]; // all but the first are created lazily
    private readonly LeafAppender _leaves;
    private readonly DecodedColumns _decoded;
    private OpaqueLeaves? _opaque; // created lazily
    private long _sampleCount;
    private long _minTimeNs = long.MaxValue;
    private long _maxTimeNs = long.MinValue; // raised before the sample is published

    /// <summary>Creates an empty memtable that is full at <paramref name="limitBytes"/> of native memory.</summary>
    public ShardMemtable(long limitBytes = DefaultLimitBytes)
        : this(new SizeLimit(limitBytes))
    {
    }

    /// <summary>Creates an empty memtable whose limit depends on its series.</summary>
    public ShardMemtable(SizeLimit limit)
    {
        _limit = limit;
        _pieces = new PieceAllocator(_arena, _holders);
        _inOrder = new ChunkLane(_arena, _pieces);
        _lanes[0] = _inOrder;
        _leaves = new LeafAppender(_arena, _inOrder.List, _pieces, Additions, AdditionLog.FloatLeaves);
        _decoded = new DecodedColumns(this, _lanes, _leaves, limit.MinBytes / 4);
        Watches = new WriteWatches(limit.MinBytes / 4);
        Readers = new ReaderGroups(this, _lanes, _leaves);
    }

    /// <summary>True when the memtable should be rotated; it still accepts samples.</summary>
    public bool IsFull => ArenaBytes >= _limit.For(SeriesCount);

    /// <summary>The samples that were added while readers watched.</summary>
    public AdditionLog Additions { get; } = new();

    /// <summary>The readers that follow some metrics. The shard reports its changes to them.</summary>
    public WriteWatches Watches { get; }

    /// <summary>The readers that must not see a later deletion.</summary>
    public ReaderGroups Readers { get; }

    /// <summary>True when a slow reader keeps so much of <see cref="Additions"/> alive that the memtable should be rotated, which ends that log.</summary>
    public bool HasLongAdditionLog => Additions.RetainedBytes >= _limit.For(SeriesCount) / 4;

    /// <summary>The number of series with samples. One with both floats and opaque values counts twice.</summary>
    public int SeriesCount => _inOrder.List.SeriesCount + (Volatile.Read(ref _opaque)?.SeriesCount ?? 0);

    /// <summary>Native memory used, in bytes. Keeps its value after the memory is freed.</summary>
    public long ArenaBytes => _arena.UsedBytes;

    /// <summary>True once the last reference has been released.</summary>
    public bool IsFreed => _arena.IsFreed;

    /// <summary>The number of samples stored, including deleted samples and chunk samples that were overwritten.</summary>
    public long SampleCount => Volatile.Read(ref _sampleCount);

    /// <summary>The range from the oldest to the newest timestamp; empty if there are no samples.</summary>
    public TimeRange Range => new(Volatile.Read(ref _minTimeNs), Volatile.Read(ref _maxTimeNs));

    /// <summary>Appends a sample. Writer only.</summary>
    /// <param name="slot">The series' slot in the shard.</param>
    /// <param name="timestampNs">Any time, in any order.</param>
    /// <param name="value">Any double; its bits are kept.</param>
    /// <exception cref="OutOfMemoryException">Allocation failed; the memtable is unchanged.</exception>
    public AppendStatus Append(uint slot, long timestampNs, double value) => Append(_inOrder.GetOrAdd(slot), slot, timestampNs, value);

    /// <summary>Appends samples in sequence, like <see cref="Append(uint, long, double)"/>. Writer only.</summary>
    /// <remarks>
    /// Faster than single appends, because it prefetches the two cache lines that each sample touches: the hot line and the end of the chunk.
    /// </remarks>
    /// <param name="slots">The series of each sample.</param>
    /// <param name="timestampsNs">The timestamp of each sample.</param>
    /// <param name="values">The value of each sample.</param>
    /// <returns>The number of duplicates.</returns>
    /// <exception cref="OutOfMemoryException">Allocation failed; some of the earlier samples were appended.</exception>
    public int Append(ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        timestampsNs = timestampsNs[..slots.Length];
        values = values[..slots.Length];
        int duplicates = 0;
        SeriesHot** hot = stackalloc SeriesHot*[GroupLength];
        for (int start = 0; start < slots.Length; start += GroupLength)
        {
            ReadOnlySpan<uint> group = slots.Slice(start, Math.Min(GroupLength, slots.Length - start));
            _inOrder.Fetch(group, timestampsNs[start..], hot);
            for (int i = 0; i < group.Length; i++)
            {
                long timestampNs = timestampsNs[start + i];
                if (timestampNs <= _maxTimeNs && timestampNs >= _minTimeNs && Additions.Covers(hot[i])
                    && _inOrder.TryContinue(hot[i], timestampNs, values[start + i]))
                {
                    Volatile.Write(ref _sampleCount, _sampleCount + 1);
                }
                else
                {
                    duplicates += Append(hot[i], group[i], timestampNs, values[start + i]) == AppendStatus.Duplicate ? 1 : 0;
                }
            }
        }

        return duplicates;
    }

    /// <summary>Appends opaque samples in sequence. Writer only.</summary>
    /// <exception cref="OutOfMemoryException">Allocation failed; the earlier samples were appended.</exception>
    public void Append(HistogramColumns opaque)
    {
        OpaqueLeaves leaves = _opaque ?? CreateOpaqueLeaves();
        for (int i = 0; i < opaque.Count; i++)
        {
            if (i % GroupLength == 0)
            {
                leaves.PrefetchEnds(opaque.Series.Slice(i, Math.Min(GroupLength, opaque.Count - i)));
            }

            long timestampNs = opaque.TimestampsNs[i];
            if (timestampNs > _maxTimeNs || timestampNs < _minTimeNs)
            {
                Widen(timestampNs);
            }

            if (leaves.Add(opaque.Series[i], timestampNs, opaque.EncodedAt(i)))
            {
                Volatile.Write(ref _sampleCount, _sampleCount + 1);
            }
        }
    }

    /// <summary>Deletes the existing samples of several series in a range; see the other overload.</summary>
    public void Delete(ReadOnlySpan<uint> slots, TimeRange range)
    {
        if (Range.Overlaps(range))
        {
            Readers.BeforeDeletion(slots);
            foreach (uint slot in slots)
            {
                Delete(slot, range);
            }
        }
    }

    /// <summary>
    /// Deletes the existing float and opaque samples of a series in a range. Later writes are unaffected, even at the same timestamps. Writer only, also for
    /// a frozen memtable.
    /// </summary>
    /// <remarks>Chunks are left unchanged and masked at read time. Leaves are rewritten afterward, so that an overwritten value never reappears.</remarks>
    public void Delete(uint slot, TimeRange range)
    {
        foreach (ChunkLane? lane in _lanes)
        {
            lane?.Delete(slot, range);
        }

        _leaves.Delete(slot, range);
        _opaque?.Delete(slot, range);
    }

    /// <summary>Returns true if float samples of a series were deleted. Call after collecting its chunks.</summary>
    public bool HasDeleted(uint slot) => (_inOrder.DeletedOf(slot) ?? _lanes[1]?.DeletedOf(slot) ?? _lanes[2]?.DeletedOf(slot)) is not null;

    /// <summary>True when any series has opaque samples here.</summary>
    public bool HasOpaque => Volatile.Read(ref _opaque) is not null;

    /// <summary>
    /// Restores a chunk or leaf returned by <see cref="CollectChunks"/> with base rank 0. The chunks of a series must be restored together, by rank and oldest
    /// first, before any other sample of it. Writer only.
    /// </summary>
    /// <param name="slot">The series.</param>
    /// <param name="chunk">The chunk; its bytes are copied.</param>
    /// <param name="isLast">True for the last of its rank.</param>
    /// <returns>False if the chunk is invalid; earlier chunks remain.</returns>
    public bool TryRestore(uint slot, in ChunkSlice chunk, bool isLast)
    {
        if (chunk.Codec != ChunkCodec.Gorilla || chunk.Rank >= LaneCount)
        {
            return this.TryAppendAll(slot, chunk); // a leaf's samples fit no lane, so they end up in a leaf again
        }

        int lane = (int)chunk.Rank;
        if (!(_lanes[lane] ?? CreateLane(lane)).TryRestore(slot, chunk, isLast, out long lastTimeNs))
        {
            return false;
        }

        Widen(chunk.MinTimeNs);
        Widen(lastTimeNs);
        Volatile.Write(ref _sampleCount, _sampleCount + chunk.Count);
        return true;
    }

    /// <summary>Returns true if a series has float samples in this memtable.</summary>
    public bool Contains(uint slot)
    {
        SeriesHot* hot = _inOrder.Find(slot);
        return hot is not null && Volatile.Read(ref hot->Published) != 0;
    }

    /// <summary>Returns true if a series has samples of either kind in this memtable.</summary>
    public bool ContainsAny(uint slot) => Contains(slot) || Volatile.Read(ref _opaque)?.Contains(slot) == true;

    /// <summary>Returns false if a series has no sample at or after a time. Those in leaves are older than one in the last lane.</summary>
    public bool MayReach(uint slot, long timeNs) =>
        _inOrder.MayReach(slot, timeNs) || _lanes[1]?.MayReach(slot, timeNs) == true || _lanes[2]?.MayReach(slot, timeNs) == true
        || Volatile.Read(ref _opaque)?.Contains(slot) == true;

    /// <summary>Returns false if a series has no float at or after a time. Its newest is always in the first lane. Writer only.</summary>
    public bool HasFloatFrom(uint slot, long timeNs) =>
        timeNs <= _maxTimeNs && _inOrder.Find(slot) is var hot && hot is not null && !ChunkLane.IsNewest(hot, timeNs);

    /// <summary>Returns true if a series has an opaque value at a time. Writer only.</summary>
    public bool HasOpaqueAt(uint slot, long timeNs) => timeNs <= _maxTimeNs && _opaque?.Has(slot, timeNs) == true;

    /// <summary>Prefetches the chunks and opaque leaves of series that are about to be collected.</summary>
    public void PrefetchChunks(ReadOnlySpan<uint> slots)
    {
        for (int lane = 0; lane < LaneCount; lane++)
        {
            Volatile.Read(ref _lanes[lane])?.PrefetchChunks(slots);
        }

        Volatile.Read(ref _opaque)?.PrefetchLeaves(slots);
    }

    /// <summary>
    /// Adds the chunks of a series that may overlap <paramref name="range"/>, oldest first within each rank. Lanes get consecutive ranks from
    /// <paramref name="rank"/>, and leaves the last of <see cref="RankCount"/>. Slices of one rank do not overlap. They are valid while the memtable is held.
    /// </summary>
    /// <remarks>With <paramref name="deletedByLane"/>, the lanes hide those times instead of the ones that are deleted now.</remarks>
    public void CollectChunks(uint slot, TimeRange range, long rank, List<ChunkSlice> into, HiddenTimes?[]? deletedByLane = null)
    {
        for (int lane = 0; lane < LaneCount; lane++)
        {
            if (Volatile.Read(ref _lanes[lane]) is { } chunks && chunks.Find(slot) is var hot && hot is not null)
            {
                int first = into.Count;
                new ChunkCollector(_arena, chunks.List, hot, slot, range, rank + lane, rank + LaneCount, ref _maxTimeNs, into).Collect();
                if ((deletedByLane is null ? chunks.DeletedOf(slot) : deletedByLane[lane]) is { } deleted)
                {
                    MaskedChunks.Hide(deleted, range, into, first, static chunk => chunk.Codec == ChunkCodec.Gorilla); // excludes the leaves
                }
            }
        }
    }

    /// <summary>Like <see cref="PrefetchChunks"/>, for <see cref="CollectColumns"/>.</summary>
    public void PrefetchColumns(ReadOnlySpan<uint> slots) => _decoded.Prefetch(slots);

    /// <summary>Like <see cref="CollectChunks"/>, for readers that decode the samples: frequently read series come from the decoded cache.</summary>
    public void CollectColumns(uint slot, TimeRange range, long rank, List<ChunkSlice> into) => _decoded.Collect(slot, range, rank, into);

    /// <summary>
    /// Adds the opaque leaves of a series that may overlap <paramref name="range"/>, oldest first, as raw slices of one rank. Resolve their values with
    /// <see cref="StoredOpaqueValue.At"/>. They are valid while the memtable is held.
    /// </summary>
    public void CollectOpaque(uint slot, TimeRange range, long rank, List<ChunkSlice> into) =>
        Volatile.Read(ref _opaque)?.Collect(slot, range, rank, ref _maxTimeNs, into);

    /// <inheritdoc cref="ChunkCuts.UpToCut(SkipList, uint, TimeRange, bool)"/>
    public TimeRange UpToCut(uint slot, bool isOpaque, TimeRange range, bool fromEnd) =>
        isOpaque ? Volatile.Read(ref _opaque)?.UpToCut(slot, range, fromEnd) ?? range : ChunkCuts.UpToCut(_lanes, slot, range, fromEnd);

    /// <summary>The slots that have float samples, ascending.</summary>
    public SlotWalk Slots() => new(_inOrder.List);

    /// <summary>Adds the slots that have samples of either kind, each once.</summary>
    public void CopySlots(List<uint> into)
    {
        int first = into.Count;
        foreach (uint slot in Slots())
        {
            into.Add(slot);
        }

        Volatile.Read(ref _opaque)?.CopyOtherSlots(into, first);
    }

    /// <summary>Acquires a reference. Returns false if the memory has already been freed.</summary>
    public bool TryAcquire() => _holders.TryAcquire();

    /// <summary>Releases a reference; the last release frees the memory.</summary>
    public void Release()
    {
        if (_holders.Release())
        {
            _arena.Free();
        }
    }

    private AppendStatus Append(SeriesHot* hot, uint slot, long timestampNs, double value)
    {
        if (timestampNs > _maxTimeNs || timestampNs < _minTimeNs)
        {
            Widen(timestampNs);
        }

        if (!ChunkLane.IsNewest(hot, timestampNs))
        {
            return AppendLate(hot, slot, timestampNs, value);
        }

        Additions.AddToLane(hot, slot, lane: 0, timestampNs);
        _inOrder.Append(hot, slot, timestampNs, value);
        Volatile.Write(ref _sampleCount, _sampleCount + 1);
        return AppendStatus.Appended;
    }

    // The sample is not the newest of its series: it goes to the first lane where it is, or to a leaf.
    private AppendStatus AppendLate(SeriesHot* hot, uint slot, long timestampNs, double value)
    {
        bool replacesNewest = timestampNs == hot->Encoder.LastTimestampNs && !hot->IsNewestReplaced;
        for (int i = 1; i < LaneCount; i++)
        {
            ChunkLane? lane = _lanes[i];
            SeriesHot* late = lane is null ? null : lane.Find(slot);
            if (late is null || ChunkLane.IsNewest(late, timestampNs))
            {
                if (ChunkLane.IsLastOf(hot, timestampNs, value))
                {
                    return AppendStatus.Duplicate;
                }

                lane ??= CreateLane(i);
                late = lane.GetOrAdd(slot);
                Additions.AddToLane(late, slot, i, timestampNs);
                lane.Append(late, slot, timestampNs, value);
                Volatile.Write(ref _sampleCount, _sampleCount + 1);
                return replacesNewest ? AppendStatus.Overwritten : AppendStatus.Late;
            }

            hot = late;
        }

        AppendStatus status = AppendToLeaf(hot, slot, timestampNs, value);
        return status == AppendStatus.Late && replacesNewest ? AppendStatus.Overwritten : status;
    }

    private AppendStatus AppendToLeaf(SeriesHot* hot, uint slot, long timestampNs, double value)
    {
        if (timestampNs == hot->Encoder.LastTimestampNs && !hot->IsNewestReplaced)
        {
            if (ChunkLane.IsLastOf(hot, timestampNs, value))
            {
                return AppendStatus.Duplicate;
            }

            hot->IsNewestReplaced = true;
        }

        AppendStatus status = _leaves.Add(slot, timestampNs, value);
        if (status == AppendStatus.Late)
        {
            Volatile.Write(ref _sampleCount, _sampleCount + 1);
        }

        return status;
    }

    private OpaqueLeaves CreateOpaqueLeaves()
    {
        var opaque = new OpaqueLeaves(_arena, _pieces, Additions);
        Volatile.Write(ref _opaque, opaque);
        return opaque;
    }

    private ChunkLane CreateLane(int index)
    {
        var lane = new ChunkLane(_arena, _pieces);
        Volatile.Write(ref _lanes[index], lane);
        return lane;
    }

    private void Widen(long timestampNs)
    {
        Volatile.Write(ref _minTimeNs, Math.Min(_minTimeNs, timestampNs));
        Volatile.Write(ref _maxTimeNs, Math.Max(_maxTimeNs, timestampNs));
    }
}
