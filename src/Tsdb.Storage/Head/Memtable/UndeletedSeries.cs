using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>All that a deletion changes of a series in a memtable, as it was before. Immutable.</summary>
/// <remarks>No sample is copied: a deletion replaces a leaf, and the memory of the former one is not reused while a reader holds the memtable.</remarks>
/// <param name="Deleted">By lane, the times that earlier deletions hid.</param>
/// <param name="Leaves">The float leaves, oldest first.</param>
/// <param name="Opaque">The opaque leaves, oldest first.</param>
/// <param name="AdditionCount">The length of the <see cref="AdditionLog"/>. The leaves have no sample of its later entries.</param>
internal sealed record UndeletedSeries(HiddenTimes?[] Deleted, ChunkSlice[] Leaves, ChunkSlice[] Opaque, long AdditionCount)
{
    /// <summary>Adds those of <see cref="Leaves"/> or <see cref="Opaque"/> that overlap a range, with a rank.</summary>
    public static void Collect(ChunkSlice[] leaves, TimeRange range, long rank, List<ChunkSlice> into)
    {
        int first = 0;
        for (int end = leaves.Length; first < end;)
        {
            int middle = (first + end) / 2;
            (first, end) = leaves[middle].MaxTimeNs < range.MinTimeNs ? (middle + 1, end) : (first, middle);
        }

        for (int i = first; i < leaves.Length && leaves[i].MinTimeNs <= range.MaxTimeNs; i++)
        {
            into.Add(leaves[i] with { Rank = rank });
        }
    }
}
