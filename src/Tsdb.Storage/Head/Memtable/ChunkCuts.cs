using Tsdb.Model.Time;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Finds the times at which the chunks and leaves of a series begin, lock-free and concurrently with the shard's writer.</summary>
internal static unsafe class ChunkCuts
{
    /// <summary>Shortens a range so that it reaches from one of its ends just across the nearest node of a series, if there is one.</summary>
    public static TimeRange UpToCut(this SkipList list, uint slot, TimeRange range, bool fromEnd)
    {
        uint node = list.Seek(slot, fromEnd ? range.MaxTimeNs : range.MinTimeNs);
        node = fromEnd || node == 0 ? node : list.After(node);
        if (node == 0 || list.At(node)->Series != slot)
        {
            return range;
        }

        long startNs = list.At(node)->StartNs;
        return startNs <= range.MinTimeNs || startNs > range.MaxTimeNs ? range
            : fromEnd ? range with { MinTimeNs = startNs }
            : range with { MaxTimeNs = startNs - 1 };
    }

    /// <summary>Like the other overload, for the nodes of all lanes.</summary>
    public static TimeRange UpToCut(ChunkLane?[] lanes, uint slot, TimeRange range, bool fromEnd)
    {
        for (int lane = 0; lane < lanes.Length; lane++)
        {
            range = Volatile.Read(ref lanes[lane])?.List.UpToCut(slot, range, fromEnd) ?? range;
        }

        return range;
    }
}
