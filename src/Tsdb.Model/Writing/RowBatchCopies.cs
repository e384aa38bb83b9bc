using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;

namespace Tsdb.Model.Writing;

/// <summary>Copies values between a <see cref="RowBatch"/> and a <see cref="WriteBatch"/>.</summary>
internal static class RowBatchCopies
{
    /// <summary>Moves the samples of a batch to the rows, each as a row of its own.</summary>
    public static void TakeSamples(this RowBatch rows, WriteBatch samples, RowRule rule, EqualRows equal)
    {
        for (ushort shard = 0; shard < samples.Shards.Length; shard++)
        {
            ShardColumns columns = samples.Shards[shard];
            for (int i = 0; i < columns.Count; i++)
            {
                rows.Add(new SeriesHandle(shard, new SeriesRef(columns.Series[i])), columns.Values[i]);
                End(columns.TimestampsNs[i]);
            }

            for (int i = 0; columns.Histograms is { } opaque && i < opaque.Count; i++)
            {
                rows.Add(new SeriesHandle(shard, new SeriesRef(opaque.Series[i])), opaque.EncodedAt(i));
                End(opaque.TimestampsNs[i]);
            }
        }

        samples.ClearSamples();

        void End(long timeNs) =>
            rows.EndRow(new RuledRow(timeNs, rule, Table: null, Line: 0, rule == RowRule.Keep ? equal.Next(rows.HashOpenRow(timeNs)) : 0));
    }

    /// <summary>Adds the values of a row to a batch, at a time.</summary>
    public static void CopyRow(this RowBatch rows, int row, long timeNs, WriteBatch into)
    {
        foreach (ref readonly RowCell cell in rows.CellsOf(row))
        {
            if (cell.IsFloat)
            {
                into.Add(cell.Series, timeNs, cell.Value);
            }
            else
            {
                into.AddOpaque(cell.Series, timeNs, rows.OpaqueOf(cell));
            }
        }
    }

    /// <summary>Adds the values of all rows to a batch, at their own times.</summary>
    public static void CopyTo(this RowBatch rows, WriteBatch into)
    {
        for (int row = 0; row < rows.Rows.Length; row++)
        {
            rows.CopyRow(row, rows.Rows[row].TimeNs, into);
        }
    }
}
