using Tsdb.Codecs;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Collects the chunks and leaves of one series in a time range, lock-free and concurrently with the shard's writer.</summary>
/// <remarks>
/// The collected in-order samples form a prefix: if one is included, so are all before it. Chunks do not overlap each other, and neither do leaves.
/// </remarks>
internal unsafe ref struct ChunkCollector
{
    private readonly NativeArena _arena;
    private readonly SkipList _list;
    private readonly SeriesHot* _hot;
    private readonly uint _slot;
    private readonly TimeRange _range;
    private readonly long _rank;
    private readonly long _leafRank;
    private readonly ref long _newestTimeNs;
    private readonly List<ChunkSlice> _into;
    private uint _openNode;     // the chunk that was open when read; 0 if none
    private int _openIndex;     // its index in _into; -1 if it was outside the range
    private int _leafIndex;     // index of the last leaf in _into; -1 if none

    /// <summary>Creates a collector.</summary>
    /// <param name="arena">The memtable's memory.</param>
    /// <param name="list">The chunks and leaves.</param>
    /// <param name="hot">The series' hot line.</param>
    /// <param name="slot">The series.</param>
    /// <param name="range">Samples outside it may be omitted.</param>
    /// <param name="rank">The rank of chunks.</param>
    /// <param name="leafRank">The rank of leaves.</param>
    /// <param name="newestTimeNs">An upper bound on all timestamps; the writer raises it before appending.</param>
    /// <param name="into">Receives the slices.</param>
    public ChunkCollector(
        NativeArena arena,
        SkipList list,
        SeriesHot* hot,
        uint slot,
        TimeRange range,
        long rank,
        long leafRank,
        ref long newestTimeNs,
        List<ChunkSlice> into)
    {
        _arena = arena;
        _list = list;
        _hot = hot;
        _slot = slot;
        _range = range;
        _rank = rank;
        _leafRank = leafRank;
        _newestTimeNs = ref newestTimeNs;
        _into = into;
        _openIndex = -1;
        _leafIndex = -1;
    }

    /// <summary>The sample kind of the leaves.</summary>
    public SampleKind LeafKind { private get; init; } = SampleKind.Float;

    /// <summary>Collects the chunks and leaves, each oldest first.</summary>
    public void Collect()
    {
        uint node = _list.Seek(_slot, _range.MinTimeNs);
        if (node != 0 && _list.At(node)->State.Kind == NodeKind.Leaf && _list.At(node)->ChunkBefore != 0)
        {
            AddChunk(_list.At(node)->ChunkBefore); // it may extend into the range, past the leaves in between
        }

        for (; node != 0; node = _list.After(node))
        {
            ChunkNode* at = _list.At(node);
            if (at->Series != _slot || at->StartNs > _range.MaxTimeNs)
            {
                return;
            }

            if (at->State.Kind == NodeKind.Chunk)
            {
                AddChunk(node);
            }
            else
            {
                AddLeaf(at);
            }
        }
    }

    private void AddChunk(uint node)
    {
        if (_openNode != 0)
        {
            // The next chunk exists, so the open one has since been closed and may have gained samples first.
            TryRead(_openNode, out ChunkSlice closed);
            Put(_openIndex, closed);
        }

        bool isOpen = TryRead(node, out ChunkSlice slice);
        int index = Put(-1, slice);
        _openNode = isOpen ? node : 0;
        _openIndex = isOpen ? index : -1;
    }

    // Reads a chunk that may be closing concurrently. Returns true if it was open.
    private readonly bool TryRead(uint node, out ChunkSlice slice)
    {
        ChunkNode* at = _list.At(node);
        var published = new PublishedCount(Volatile.Read(ref _hot->Published));
        long windowEndNs = Volatile.Read(ref _hot->WindowEndNs); // read before the state, so that it is valid if the chunk is open
        ChunkState state = at->State; // read after the count, so that the piece has at least that many samples
        bool isOpen = state.IsOpen;
        slice = new ChunkSlice
        {
            Data = _arena.At(state.Piece),
            LengthBytes = isOpen ? published.LengthBytes : state.LengthBytes,
            Count = isOpen ? published.Count : state.Count,
            Codec = ChunkCodec.Gorilla,
            Unit = state.Unit,
            Kind = SampleKind.Float,
            MinTimeNs = at->StartNs,
            MaxTimeNs = isOpen ? Math.Min(windowEndNs, Volatile.Read(ref _newestTimeNs)) : at->LastTimeNs,
            Rank = _rank,
        };
        return isOpen;
    }

    private void AddLeaf(ChunkNode* leaf)
    {
        ChunkState state = leaf->State;
        TrimLastLeaf(leaf->StartNs);
        if (state.Count > 0)
        {
            _leafIndex = Put(-1, LeafSlice((LeafSample*)_arena.At(state.Piece), state.Count));
        }
    }

    // A leaf read before a split still contains the samples that moved to the next leaf.
    private void TrimLastLeaf(long nextStartNs)
    {
        if (_leafIndex < 0 || _into[_leafIndex].MaxTimeNs < nextStartNs)
        {
            return;
        }

        ChunkSlice last = _into[_leafIndex];
        var samples = (LeafSample*)last.Data;
        int left = LeafSample.FirstNotBefore(samples, last.Count, nextStartNs);
        if (left > 0)
        {
            _into[_leafIndex] = LeafSlice(samples, left);
            return;
        }

        _into.RemoveAt(_leafIndex);
        _openIndex -= _openIndex > _leafIndex ? 1 : 0;
        _leafIndex = -1;
    }

    private readonly ChunkSlice LeafSlice(LeafSample* samples, int count) => new()
    {
        Data = (byte*)samples,
        LengthBytes = count * LeafSample.SizeBytes,
        Count = count,
        Codec = ChunkCodec.Raw,
        Unit = TimeUnit.Nanoseconds,
        Kind = LeafKind,
        MinTimeNs = samples[0].TimestampNs,
        MaxTimeNs = samples[count - 1].TimestampNs,
        Rank = _leafRank,
    };

    // Replaces the slice at an index or, for -1, appends it if it overlaps the range. Returns its index, or -1 if it was skipped.
    private readonly int Put(int index, in ChunkSlice slice)
    {
        if (index >= 0)
        {
            _into[index] = slice;
            return index;
        }

        if (!_range.Overlaps(new TimeRange(slice.MinTimeNs, slice.MaxTimeNs)))
        {
            return -1;
        }

        _into.Add(slice);
        return _into.Count - 1;
    }
}
