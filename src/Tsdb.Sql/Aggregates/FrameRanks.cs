using System.Numerics;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Rows;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Aggregates;

/// <summary>Finds the row of a rank within a moving frame in logarithmic time, with a Fenwick tree that counts the frame's rows in sorted order.</summary>
internal sealed class FrameRanks
{
    private readonly RowOrder _order;
    private readonly Checkpoint _checkpoint;
    private readonly int[] _nodeOfRow = [];
    private readonly int[] _counts = []; // from index 1
    private RowRange _frame;

    public FrameRanks(in ColumnVector values, BatchMemory memory, QueryBudget budget)
    {
        _order = new RowOrder(values.Count, memory, budget).ThenBy(values);
        _checkpoint = new Checkpoint(budget);
        memory.Reserve(ref _counts, values.Count + 1L).Clear();
        memory.Reserve(ref _nodeOfRow, values.Count);
        for (int position = 0; position < values.Count; position++)
        {
            _nodeOfRow[_order.Rows[position]] = position + 1;
        }
    }

    public void MoveTo(RowRange frame)
    {
        _checkpoint.Pass();
        Count(_frame.End, frame.End);
        Count(frame.Start, _frame.Start);
        _frame = frame;
    }

    public int RowOf(int rank)
    {
        int position = 0;
        for (int step = 1 << BitOperations.Log2((uint)_order.Count); step > 0; step /= 2)
        {
            if (position + step <= _order.Count && _counts[position + step] <= rank)
            {
                position += step;
                rank -= _counts[position];
            }
        }

        return _order.Rows[position];
    }

    // Adds the rows between two bounds, or removes them if the bounds are reversed.
    private void Count(int from, int to)
    {
        for (int row = Math.Min(from, to); row < Math.Max(from, to); row++)
        {
            _checkpoint.Pass();
            for (int node = _nodeOfRow[row]; node <= _order.Count; node += node & -node)
            {
                _counts[node] += Math.Sign(to - from);
            }
        }
    }
}
