using Tsdb.Codecs;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Reads a memtable as if no later deletion had happened, and optionally without the later writes. Safe for concurrent use.</summary>
/// <remarks>A deletion keeps a series before it changes it. So what was collected is unchanged if the series is not kept afterward.</remarks>
/// <param name="memtable">The memtable. The view takes over the caller's reference, and the caller has the first one to the view.</param>
/// <param name="hidesLaterWrites">True to watch the additions of an active memtable.</param>
internal sealed class MemtableView(ShardMemtable memtable, bool hidesLaterWrites)
{
    private readonly ReferenceCount _holders = new();
    private readonly ReaderGroups.Group _group = memtable.Readers.Join();

    /// <summary>The later writes; null if they are not hidden.</summary>
    public LaterSamples? Later { get; } = hidesLaterWrites ? new LaterSamples(memtable) : null;

    /// <summary>Adds a reference to one that the caller has.</summary>
    public MemtableView Share()
    {
        ObjectDisposedException.ThrowIf(!_holders.TryAcquire(), this);
        return this;
    }

    public void Release()
    {
        if (_holders.Release())
        {
            Later?.Release();
            _group.Leave();
            memtable.Release();
        }
    }

    /// <summary>Like <see cref="ShardMemtable.CollectChunks"/>.</summary>
    public void CollectChunks(uint slot, TimeRange range, long rank, List<ChunkSlice> into)
    {
        int first = into.Count;
        memtable.CollectChunks(slot, range, rank, into);
        Later?.HideFloats(slot, range, rank, into, first, before: null);
        if (_group.Of(slot) is not { } before)
        {
            return;
        }

        into.RemoveRange(first, into.Count - first);
        memtable.CollectChunks(slot, range, rank, into, before.Deleted);
        int kept = first;
        for (int i = first; i < into.Count; i++)
        {
            if (into[i].Codec == ChunkCodec.Gorilla) // not the present leaves
            {
                into[kept++] = into[i];
            }
        }

        into.RemoveRange(kept, into.Count - kept);
        UndeletedSeries.Collect(before.Leaves, range, rank + AdditionLog.FloatLeaves, into);
        Later?.HideFloats(slot, range, rank, into, first, before);
    }

    /// <summary>Like <see cref="ShardMemtable.CollectColumns"/>.</summary>
    public void CollectColumns(uint slot, TimeRange range, long rank, List<ChunkSlice> into)
    {
        int first = into.Count;
        memtable.CollectColumns(slot, range, rank, into);
        if (Later?.Has(slot) == true || _group.Of(slot) is not null)
        {
            // A decoded column no longer tells the lanes apart.
            into.RemoveRange(first, into.Count - first);
            CollectChunks(slot, range, rank, into);
        }
    }

    /// <summary>Like <see cref="ShardMemtable.CollectOpaque"/>.</summary>
    public void CollectOpaque(uint slot, TimeRange range, long rank, List<ChunkSlice> into)
    {
        int first = into.Count;
        memtable.CollectOpaque(slot, range, rank, into);
        Later?.HideOpaque(slot, range, rank, into, first, before: null);
        if (_group.Of(slot) is { } before)
        {
            into.RemoveRange(first, into.Count - first);
            UndeletedSeries.Collect(before.Opaque, range, rank, into);
            Later?.HideOpaque(slot, range, rank, into, first, before);
        }
    }
}
