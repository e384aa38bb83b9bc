using Tsdb.Codecs;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Keeps the series of a memtable for its readers as they were before a deletion. Those between the same two deletions are a group.</summary>
/// <remarks>
/// A deletion waits for no reader, and keeps nothing if there is none. A group gets each series once, however many deletions follow, so a stalled reader
/// costs bounded time and memory. A reader that joins while a deletion runs may have missed its start, and must begin again.
/// </remarks>
/// <param name="memtable">The memtable.</param>
/// <param name="lanes">Its lanes.</param>
/// <param name="leaves">Its float leaves.</param>
internal sealed class ReaderGroups(ShardMemtable memtable, ChunkLane?[] lanes, LeafAppender leaves)
{
    private readonly List<Group> _earlier = []; // oldest first; writer only
    private volatile Group _latest = new();

    /// <summary>Adds a reader that holds the memtable. It must call <see cref="Group.Leave"/>.</summary>
    public Group Join() => _latest.Join();

    /// <summary>Call before samples of some series are deleted. Writer only.</summary>
    public void BeforeDeletion(ReadOnlySpan<uint> slots)
    {
        _earlier.RemoveAll(group => !group.HasReaders);
        if (_latest.HasReaders)
        {
            _earlier.Add(_latest);
            _latest = new Group();
        }

        if (_earlier.Count == 0)
        {
            return;
        }

        var plain = new UndeletedSeries(new HiddenTimes?[lanes.Length], [], [], memtable.Additions.Count);
        List<ChunkSlice> scratch = [];
        foreach (uint slot in slots)
        {
            // If a group has the series from an earlier deletion, so do all before it.
            UndeletedSeries? series = null;
            for (int age = _earlier.Count - 1; age >= 0 && _earlier[age].Of(slot) is null; age--)
            {
                _earlier[age].Keep(slot, series ??= Describe(slot, plain, scratch));
            }
        }
    }

    // Most series have neither leaves nor earlier deletions, and share one object.
    private UndeletedSeries Describe(uint slot, UndeletedSeries plain, List<ChunkSlice> scratch)
    {
        UndeletedSeries series = memtable.HasDeleted(slot) ? plain with { Deleted = DeletedOf(slot) } : plain;
        if (!leaves.IsEmpty)
        {
            scratch.Clear();
            memtable.CollectChunks(slot, TimeRange.All, rank: 0, scratch);
            scratch.RemoveAll(static chunk => chunk.Codec == ChunkCodec.Gorilla);
            series = scratch.Count > 0 ? series with { Leaves = [.. scratch] } : series;
        }

        scratch.Clear();
        memtable.CollectOpaque(slot, TimeRange.All, rank: 0, scratch);
        return scratch.Count > 0 ? series with { Opaque = [.. scratch] } : series;
    }

    private HiddenTimes?[] DeletedOf(uint slot) => Array.ConvertAll(lanes, lane => lane?.DeletedOf(slot));

    internal sealed class Group
    {
        private volatile SlotObjects<UndeletedSeries>? _series;
        private int _readers;

        public bool HasReaders => Volatile.Read(ref _readers) > 0;

        /// <summary>Returns null if no deletion has begun to change a series since the group's readers began.</summary>
        public UndeletedSeries? Of(uint slot) => _series?.Of(slot);

        public void Keep(uint slot, UndeletedSeries series) => (_series ??= new()).Set(slot, series);

        public Group Join()
        {
            Interlocked.Increment(ref _readers);
            return this;
        }

        public void Leave()
        {
            bool isClosed = _series is not null; // read first: until a deletion closes the group, another reader may join and need its series
            if (Interlocked.Decrement(ref _readers) == 0 && isClosed)
            {
                _series = null;
            }
        }
    }
}
