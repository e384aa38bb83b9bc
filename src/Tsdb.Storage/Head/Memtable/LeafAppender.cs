using Tsdb.Model.Collections;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Stores late and overwriting samples in sorted leaves of the skip list.</summary>
/// <remarks>
/// The key of the first leaf after a chunk is the chunk's start time (before the first chunk: the minimum timestamp); the key of any other leaf is
/// a sample's time. Each leaf covers the range up to the next node. So a late sample goes to the floor leaf of its timestamp, regardless of
/// arrival order, and no leaf extends past the start of the next chunk. Chunks are never decoded here.
/// <para>
/// Writer only. Readers rely on this ordering: an appended sample is stored before the count that includes it; any other insertion goes into a copy
/// that replaces the leaf atomically; overwriting a value is one store; in a split, the upper half is linked before the lower half is truncated,
/// so a sample may briefly be in both leaves, but is never missing.
/// </para>
/// </remarks>
internal sealed unsafe class LeafAppender(NativeArena arena, SkipList list, PieceAllocator pieces, AdditionLog additions, byte part)
{
    /// <summary>The maximum number of samples in a leaf, so that an insertion copies at most 512 bytes.</summary>
    public const int MaxSamples = 32;

    private readonly SkipList.Finger _finger = list.NewFinger();
    private readonly SlotPages<uint> _recent = new(arena); // by series: the leaf of its last sample; 0 for none
    private NativeArena.Cursor _cursor;
    private volatile bool _isEmpty = true;

    /// <summary>True until the first leaf is created. Thread-safe.</summary>
    public bool IsEmpty => _isEmpty;

    /// <summary>Adds an out-of-order sample, or replaces the one with the same timestamp.</summary>
    public AppendStatus Add(uint slot, long timestampNs, double value)
    {
        uint* recent = _recent.GetOrAdd(slot, ref _cursor);
        uint floor = FloorOf(*recent, slot, timestampNs);
        if (floor == 0 || list.At(floor)->Series != slot)
        {
            additions.Add(slot, part, timestampNs);
            *recent = LinkLeaf(slot, 0, 0, NewBlock(0, new LeafSample(timestampNs, value)), long.MinValue);
            return AppendStatus.Late;
        }

        ChunkNode* node = list.At(floor);
        if (node->State.Kind == NodeKind.Chunk)
        {
            additions.Add(slot, part, timestampNs);
            *recent = LinkLeaf(slot, floor, floor, NewBlock(0, new LeafSample(timestampNs, value)), node->StartNs);
            return AppendStatus.Late;
        }

        *recent = floor;
        return AddTo(floor, timestampNs, value);
    }

    /// <summary>Prefetches what <see cref="Add"/> reads for the next sample of some series: its last leaf, the end of that, and the node after it.</summary>
    public void Prefetch(ReadOnlySpan<uint> slots)
    {
        foreach (uint slot in slots)
        {
            CpuCache.Prefetch(_recent.Find(slot));
        }

        foreach (uint slot in slots)
        {
            list.PrefetchNode(RecentOf(slot));
        }

        foreach (uint slot in slots)
        {
            if (RecentOf(slot) is not 0 and uint leaf)
            {
                ChunkState state = list.At(leaf)->State;
                CpuCache.Prefetch(arena.At(state.Piece) + state.LengthBytes - 1);
                list.PrefetchNode(list.After(leaf));
            }
        }
    }

    /// <summary>Returns the value that <see cref="Add"/> would replace, if any.</summary>
    public double? Find(uint slot, long timestampNs)
    {
        uint floor = FloorOf(*_recent.GetOrAdd(slot, ref _cursor), slot, timestampNs);
        if (floor == 0 || list.At(floor)->Series != slot || list.At(floor)->State is not { Kind: NodeKind.Leaf } state)
        {
            return null;
        }

        var samples = (LeafSample*)arena.At(state.Piece);
        int position = LeafSample.FirstNotBeforeFromEnd(samples, state.Count, timestampNs);
        return position < state.Count && samples[position].TimestampNs == timestampNs ? samples[position].Value : null;
    }

    /// <summary>Deletes the samples of a series in a range. Affected leaves are replaced by copies; an emptied leaf stays linked.</summary>
    public void Delete(uint slot, TimeRange range)
    {
        if (_isEmpty)
        {
            return;
        }

        for (uint node = list.Seek(slot, range.MinTimeNs);
            node != 0 && list.At(node)->Series == slot && list.At(node)->StartNs <= range.MaxTimeNs;
            node = list.After(node))
        {
            if (list.At(node)->State.Kind == NodeKind.Leaf)
            {
                DeleteFrom(list.At(node), range);
            }
        }
    }

    private uint RecentOf(uint slot) => _recent.Find(slot) is var recent && recent is null ? 0 : *recent;

    private uint FloorOf(uint recent, uint slot, long timestampNs) =>
        list.FloorNear(recent, slot, timestampNs) is not 0 and uint near ? near : list.MoveTo(_finger, slot, timestampNs, NodeKind.Leaf);

    private void DeleteFrom(ChunkNode* leaf, TimeRange range)
    {
        ChunkState state = leaf->State;
        var samples = (LeafSample*)arena.At(state.Piece);
        int from = LeafSample.FirstNotBefore(samples, state.Count, range.MinTimeNs);
        int to = range.MaxTimeNs == long.MaxValue ? state.Count : LeafSample.FirstNotBefore(samples, state.Count, range.MaxTimeNs + 1);
        if (from >= to)
        {
            return;
        }

        int left = state.Count - (to - from);
        int sizeClass = ClassFor(left);
        uint piece = pieces.Allocate(sizeClass);
        var copy = (LeafSample*)arena.At(piece);
        new Span<LeafSample>(samples, from).CopyTo(new Span<LeafSample>(copy, from));
        new Span<LeafSample>(samples + to, state.Count - to).CopyTo(new Span<LeafSample>(copy + from, state.Count - to));
        leaf->State = StateOf(piece, sizeClass, left);
        pieces.Retire(state.Piece, state.SizeClass);
    }

    private AppendStatus AddTo(uint node, long timestampNs, double value)
    {
        ChunkNode* leaf = list.At(node);
        ChunkState state = leaf->State;
        var samples = (LeafSample*)arena.At(state.Piece);
        int position = LeafSample.FirstNotBeforeFromEnd(samples, state.Count, timestampNs);
        if (position < state.Count && samples[position].TimestampNs == timestampNs)
        {
            return samples[position].TrySetValue(value) ? AppendStatus.Overwritten : AppendStatus.Duplicate;
        }

        additions.Add(leaf->Series, part, timestampNs);
        var sample = new LeafSample(timestampNs, value);
        if (state.Count < MaxSamples)
        {
            Insert(leaf, state, position, sample);
        }
        else if (position == MaxSamples)
        {
            // Late data mostly arrives in order too: keep this leaf full and start the next at the same size.
            LinkLeaf(leaf->Series, node, leaf->ChunkBefore, NewBlock(state.SizeClass, sample), timestampNs);
        }
        else
        {
            Split(node, state, position, sample);
        }

        return AppendStatus.Late;
    }

    private void Insert(ChunkNode* leaf, ChunkState state, int position, LeafSample sample)
    {
        var samples = (LeafSample*)arena.At(state.Piece);
        int count = state.Count + 1;
        if (position == state.Count && count <= CapacityOf(state.SizeClass))
        {
            samples[position] = sample;
            leaf->State = StateOf(state.Piece, state.SizeClass, count);
            return;
        }

        int sizeClass = Math.Max(state.SizeClass, ClassFor(count));
        uint piece = pieces.Allocate(sizeClass);
        CopyWith(samples, state.Count, position, sample, (LeafSample*)arena.At(piece));
        leaf->State = StateOf(piece, sizeClass, count);
        pieces.Retire(state.Piece, state.SizeClass);
    }

    private void Split(uint node, ChunkState state, int position, LeafSample sample)
    {
        const int half = MaxSamples / 2;
        ChunkNode* leaf = list.At(node);
        LeafSample* all = stackalloc LeafSample[MaxSamples + 1];
        CopyWith((LeafSample*)arena.At(state.Piece), MaxSamples, position, sample, all);

        uint lower = pieces.Allocate(ClassFor(half));
        new Span<LeafSample>(all, half).CopyTo(new Span<LeafSample>(arena.At(lower), half));
        const int upperCount = MaxSamples + 1 - half;
        int upperClass = ClassFor(upperCount);
        uint upper = pieces.Allocate(upperClass);
        new Span<LeafSample>(all + half, upperCount).CopyTo(new Span<LeafSample>(arena.At(upper), upperCount));

        LinkLeaf(leaf->Series, node, leaf->ChunkBefore, StateOf(upper, upperClass, upperCount), all[half].TimestampNs);
        leaf->State = StateOf(lower, ClassFor(half), half);
        pieces.Retire(state.Piece, state.SizeClass);
    }

    // Links a leaf after a node of its series or, for 0, at the finger. There must be no node between that and the leaf's start.
    private uint LinkLeaf(uint slot, uint before, uint chunkBefore, ChunkState state, long startNs)
    {
        _isEmpty = false;
        uint offset = list.AllocateNode(slot, out int height);
        ChunkNode* node = list.At(offset);
        node->Series = slot;
        node->StartNs = startNs;
        node->ChunkBefore = chunkBefore;
        node->State = state;
        if (before == 0)
        {
            list.Link(_finger, offset, height);
        }
        else
        {
            list.LinkNear(_finger, before, offset, height);
        }

        return offset;
    }

    private ChunkState NewBlock(int sizeClass, LeafSample sample)
    {
        uint piece = pieces.Allocate(sizeClass);
        *(LeafSample*)arena.At(piece) = sample;
        return StateOf(piece, sizeClass, 1);
    }

    private static void CopyWith(LeafSample* from, int count, int position, LeafSample inserted, LeafSample* to)
    {
        new Span<LeafSample>(from, position).CopyTo(new Span<LeafSample>(to, position));
        to[position] = inserted;
        new Span<LeafSample>(from + position, count - position).CopyTo(new Span<LeafSample>(to + position + 1, count - position));
    }

    private static int CapacityOf(int sizeClass) => PieceAllocator.BytesOf(sizeClass) / LeafSample.SizeBytes;

    private static int ClassFor(int count)
    {
        int sizeClass = 0;
        while (CapacityOf(sizeClass) < count)
        {
            sizeClass++;
        }

        return sizeClass;
    }

    private static ChunkState StateOf(uint piece, int sizeClass, int count) =>
        new(NodeKind.Leaf, TimeUnit.Nanoseconds, piece, sizeClass, count, count * LeafSample.SizeBytes);
}
