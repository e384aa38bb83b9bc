using Tsdb.Model.Collections;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>The write position of a series in each lane, as <see cref="PublishedCount"/>; 0 for a lane without samples.</summary>
/// <param name="InOrder">In the first lane, which has the newest sample.</param>
/// <param name="Second">In the second.</param>
/// <param name="Third">In the third.</param>
internal readonly unsafe record struct LaneWrites(ulong InOrder, ulong Second, ulong Third)
{
    /// <summary>Reads the positions from a memtable's three lanes.</summary>
    public static LaneWrites Of(ChunkLane?[] lanes, uint slot) =>
        new(Of(lanes[0], slot), Of(Volatile.Read(ref lanes[1]), slot), Of(Volatile.Read(ref lanes[2]), slot));

    /// <summary>Prefetches the positions.</summary>
    public static void Prefetch(ChunkLane?[] lanes, uint slot)
    {
        foreach (ChunkLane? lane in lanes)
        {
            CpuCache.Prefetch(lane is null ? null : lane.Find(slot));
        }
    }

    /// <summary>Returns true if the late lanes were not written between the two readings.</summary>
    public bool HasSameLate(LaneWrites other) => Second == other.Second && Third == other.Third;

    /// <summary>Returns true if a reader now finds all samples up to these positions. The writer publishes a new chunk just before it links it.</summary>
    public bool AreLinked(ChunkLane?[] lanes, uint slot) =>
        IsLinked(lanes[0], slot, InOrder) && IsLinked(lanes[1], slot, Second) && IsLinked(lanes[2], slot, Third);

    private static bool IsLinked(ChunkLane? lane, uint slot, ulong position)
    {
        if (position == 0)
        {
            return true;
        }

        SkipList list = lane!.List;
        uint node = list.First(slot), published = new PublishedCount(position).Node;
        while (node != 0 && node != published && list.At(node)->Series == slot)
        {
            node = list.After(node);
        }

        return node == published;
    }

    private static ulong Of(ChunkLane? lane, uint slot)
    {
        SeriesHot* hot = lane is null ? null : lane.Find(slot);
        return hot is null ? 0 : Volatile.Read(ref hot->Published);
    }
}
