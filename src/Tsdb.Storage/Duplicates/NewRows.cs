using System.Runtime.InteropServices;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Duplicates;

/// <summary>Recognizes the usual batch without a read: one in which no row can have the key of another, since each is the newest of its series.</summary>
internal static class NewRows
{
    private const int UsualSeries = 2048; // stays below the heap of large objects

    /// <summary>Returns false if that is not certain. The caller holds the locks of the shards.</summary>
    /// <param name="rows">The rows.</param>
    /// <param name="shards">All shards.</param>
    /// <param name="locked">Those of the rows.</param>
    /// <param name="blocks">The blocks.</param>
    public static bool AreAll(RowBatch rows, Shard[] shards, Shard[] locked, BlockSet blocks)
    {
        long newestNs = long.MinValue; // in memory, and among the rows so far
        foreach (Shard shard in locked)
        {
            newestNs = Math.Max(newestNs, shard.Memtables.NewestNs);
        }

        TimeRange range = TimeRange.None;
        Dictionary<ulong, long>? lastBySeries = rows.Rows.Length > 1 ? new(Math.Min(rows.Cells.Length, UsualSeries)) : null;
        for (int index = 0; index < rows.Rows.Length; index++)
        {
            ref readonly RuledRow row = ref rows.Rows[index];
            ReadOnlySpan<RowCell> cells = rows.CellsOf(index);
            bool isNewest = row.TimeNs > newestNs;
            if (row.Ordinal > 0 || !(isNewest || IsDecidedByOwnSeries(row, cells.Length)))
            {
                return false;
            }

            foreach (ref readonly RowCell cell in cells)
            {
                (long single, bool isKnown) = (0, false);
                ref long lastNs = ref lastBySeries is null
                    ? ref single
                    : ref CollectionsMarshal.GetValueRefOrAddDefault(lastBySeries, cell.SeriesKey, out isKnown);
                if (!isNewest && ((isKnown && lastNs >= row.TimeNs) || MayBeStored(cell, row.TimeNs, isKnown, shards[cell.Series.Shard].Memtables)))
                {
                    return false;
                }

                lastNs = row.TimeNs;
            }

            newestNs = Math.Max(newestNs, row.TimeNs);
            range = range.Hull(new TimeRange(row.TimeNs, row.TimeNs));
        }

        foreach (Block block in blocks.All)
        {
            if (block.Meta.Range.Overlaps(range))
            {
                return false;
            }
        }

        return true;
    }

    // An event needs a time at which no field has a value. Other rows merge with the fields that they lack.
    private static bool IsDecidedByOwnSeries(in RuledRow row, int cellCount) =>
        row.Table is not { } table || (!table.HasMixedField && (row.Rule != RowRule.Event || cellCount == table.Fields.Length));

    private static bool MayBeStored(in RowCell cell, long timeNs, bool followsNewest, MemtableSet memtables) =>
        cell.IsFloat ? !followsNewest && memtables.HasFloatFrom(cell.Series.Series.Value, timeNs) : memtables.HasOpaqueAt(cell.Series.Series.Value, timeNs);
}
