using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Evicts the idle series of a shard: builds a table without them while the current one stays in use, then swaps the tables.</summary>
/// <remarks>
/// Writers are not blocked: the shard lock is taken only to fetch the series used since the build started, repeatedly, until few enough remain to copy under
/// the lock. Slots are never reused, so a stale handle refers to no series rather than to a different one. Readers keep the table they started with.
/// </remarks>
/// <param name="gate">The shard's lock; guards the marks and the table's writers.</param>
/// <param name="marks">When each slot was last used.</param>
internal sealed class IdleSeries(Lock gate, SlotMarks marks)
{
    private const int MaxCopiedUnderLock = 256; // takes less than 1 ms
    private const int MinIdleShare = 8;           // rebuild only if at least 1/8 of the series are idle

    /// <summary>Builds a table without the idle series, whose samples must already be in published blocks.</summary>
    /// <param name="inUse">The table in use.</param>
    /// <param name="generation">Series last used before this generation are idle.</param>
    /// <param name="swap">Called under the lock with the new table; not called when too few are idle.</param>
    /// <returns>The number of series evicted.</returns>
    public int Evict(SeriesTable inUse, uint generation, Action<SeriesTable> swap)
    {
        lock (gate)
        {
            marks.WatchIdle(generation);
        }

        // A series being added is not in the table's index yet; it is among the reactivated slots.
        uint limit = inUse.SeriesLimit;
        var slots = new PostingBuffer();
        inUse.CopyAll(slots);
        slots.TruncateAt(limit);
        int count = slots.Count;
        KeepUsed(slots, generation);
        if ((count - slots.Count) * MinIdleShare < Math.Max(count, 1))
        {
            lock (gate)
            {
                marks.EndWatch();
            }

            return 0;
        }

        var rebuild = new SeriesTableRebuild(inUse, slots.Items);
        while (!TrySwap(inUse, rebuild, swap, out List<uint> reactivated))
        {
            rebuild.Copy(reactivated);
            rebuild.Table.CompleteRestore();
        }

        return Math.Max(0, count - rebuild.Table.Count);
    }

    private void KeepUsed(PostingBuffer slots, uint generation)
    {
        Span<uint> items = slots.GetWritableItems();
        int kept = 0;
        foreach (uint slot in items)
        {
            items[kept] = slot;
            kept += marks.IsIdle(slot, generation) ? 0 : 1;
        }

        slots.Truncate(kept);
    }

    private bool TrySwap(SeriesTable inUse, SeriesTableRebuild rebuild, Action<SeriesTable> swap, out List<uint> reactivated)
    {
        lock (gate)
        {
            reactivated = marks.TakeReactivated();
            if (reactivated.Count > MaxCopiedUnderLock)
            {
                return false;
            }

            rebuild.Copy(reactivated);
            rebuild.Table.NextSlot = inUse.NextSlot;
            swap(rebuild.Table);
            marks.EndWatch();
            return true;
        }
    }
}
