using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Selecting;

/// <summary>Removes from a source's matches the series that ended before a range or began after it. Some of those may remain.</summary>
/// <remarks>Where pods come and go, that is most series of a long block, and each would otherwise cost a read of its labels and index entries.</remarks>
internal static class LifetimeFilter
{
    private const uint LastPart = ushort.MaxValue;
    private const int RowsBetweenPolls = 1024;

    /// <summary>Returns true if a source spans more time than a flush of current data, so that its series may be short-lived.</summary>
    public static bool IsLong(TimeRange held) => Timestamps.AddSaturating(held.MinTimeNs, 2 * TimeWindow.LengthNs) < held.MaxTimeNs;

    /// <summary>Returns true if <see cref="Apply"/> can remove anything from a source of samples.</summary>
    public static bool Applies(SourceSnapshot snapshot, int source, TimeRange range) =>
        snapshot.HeldBy(source) is var held && IsLong(held) && held.Overlaps(range) && held.Intersect(range) != held;

    /// <summary>Filters the matches of a source of samples, and calls <paramref name="poll"/> now and then.</summary>
    public static void Apply(SourceSnapshot snapshot, int source, TimeRange range, PostingBuffer matches, Action poll)
    {
        if (!Applies(snapshot, source, range))
        {
            return;
        }

        var block = snapshot.IndexOf(source) as Block;
        (uint first, uint last) = block is null ? default : (PartOf(block, range.MinTimeNs), PartOf(block, range.MaxTimeNs));
        Span<uint> series = matches.GetWritableItems();
        int kept = 0;
        for (int i = 0; i < series.Length; i++)
        {
            if (i % RowsBetweenPolls == RowsBetweenPolls - 1)
            {
                poll();
            }

            series[kept] = series[i];
            kept += (block is null ? MayReach(snapshot.Memtables[source], series[i], range.MinTimeNs) : Overlaps(block, series[i], first, last)) ? 1 : 0;
        }

        matches.Truncate(kept);
    }

    private static bool MayReach(List<ShardMemtable> memtables, uint slot, long timeNs)
    {
        foreach (ShardMemtable memtable in memtables)
        {
            if (memtable.MayReach(slot, timeNs))
            {
                return true;
            }
        }

        return false;
    }

    private static bool Overlaps(Block block, uint row, uint first, uint last)
    {
        ref uint known = ref block.Lifetimes[row];
        uint lifetime = known != 0 ? known : known = ReadLifetime(block, row);
        return (lifetime >> 16) <= last && (ushort)lifetime >= first;
    }

    // The first part in the upper half, and the last in the lower. A row with many chunks is assumed to span the block.
    private static uint ReadLifetime(Block block, uint row)
    {
        ChunkEntryReader entries = block.ChunkEntriesOf(row);
        if (entries.Left > RowMarks.ShortRow)
        {
            return LastPart;
        }

        (long minTimeNs, long maxTimeNs) = (long.MaxValue, long.MinValue);
        while (entries.TryRead(out ChunkEntry entry, withStatistics: false))
        {
            minTimeNs = Math.Min(minTimeNs, entry.Range.MinTimeNs);
            maxTimeNs = Math.Max(maxTimeNs, entry.Range.MaxTimeNs);
        }

        block.ConfirmIndex();
        return (PartOf(block, minTimeNs) << 16) | PartOf(block, maxTimeNs);
    }

    // Divides the block's range into equal parts, numbered from 1.
    private static uint PartOf(Block block, long timeNs)
    {
        TimeRange held = block.Meta.Range;
        return (uint)Math.Clamp(((double)timeNs - held.MinTimeNs) / ((double)held.MaxTimeNs - held.MinTimeNs) * LastPart, 1, LastPart);
    }
}
