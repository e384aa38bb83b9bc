using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Routing;

/// <summary>A copy of rows that have a rule, until they are sent to their owners. Any number of threads may read it.</summary>
internal sealed class PendingRows
{
    /// <param name="rows">The rows, whose slots are series of the table.</param>
    /// <param name="table">The series.</param>
    /// <param name="outcome">Receives what the owners decide.</param>
    /// <exception cref="Model.Errors.UnavailableException">A series was resolved too long ago.</exception>
    public PendingRows(RowBatch rows, RouteTable table, RowOutcome outcome)
    {
        Outcome = outcome;
        RouteGeneration? generation = null;
        for (int row = 0; row < rows.Rows.Length; row++)
        {
            foreach (ref readonly RowCell cell in rows.CellsOf(row))
            {
                // Relabeling may give the fields of a line different tags.
                VirtualShard shard = Labels.RouteOf(cell.Series.Series.Value, table, ref generation).Shard;
                if (!Rows.HasOpenRow || shard != Shards[^1])
                {
                    Rows.EndRow(rows.Rows[row]);
                    Shards.Add(shard);
                }

                Rows.Add(cell.Series, rows, cell);
                SizeBytes += RoutedSample.SizeBytes + cell.OpaqueLength;
            }

            Rows.EndRow(rows.Rows[row]);
        }

        // This node repeats a call that meets a failover, even if its own caller does not.
        Rows.Id = rows.Id ?? BatchId.Of(BatchId.Draw(), rows.Rows[0]);
    }

    public RowBatch Rows { get; } = new();

    /// <summary>The virtual shard of each row.</summary>
    public List<VirtualShard> Shards { get; } = [];

    /// <summary>Keeps the labels of their series readable, and has no samples.</summary>
    public PendingWrite Labels { get; } = new();

    public RowOutcome Outcome { get; }

    public long SizeBytes { get; }
}
