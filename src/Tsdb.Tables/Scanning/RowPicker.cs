using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;

namespace Tsdb.Tables.Scanning;

/// <summary>Narrows a list of the rows of a batch, and then copies only those. Reusable; not thread-safe.</summary>
/// <param name="columnCount">The number of leading columns to keep.</param>
/// <param name="memory">Owns the buffers.</param>
internal sealed class RowPicker(int columnCount, BatchMemory memory)
{
    private readonly BatchBuffer _picked = new(columnCount, memory);
    private int[] _rows = []; // set unless all rows are selected
    private int _count;

    public void SelectAll(int count) => _count = count;

    /// <summary>Selects the rows for which a condition is true, and returns false if there are none.</summary>
    public bool SelectTrue(in ColumnVector outcomes) => (_count = Vectorized.ListTrue(outcomes.Bits, memory.Reserve(ref _rows, outcomes.Count))) > 0;

    /// <summary>Deselects the rows in which all of some leading columns are null.</summary>
    public void DropEmpty(in Batch batch, int testedCount)
    {
        ReadOnlySpan<ColumnVector> columns = batch.Columns.AsSpan(0, testedCount);
        foreach (ref readonly ColumnVector column in columns)
        {
            if (!column.MayHaveNulls)
            {
                return;
            }
        }

        Span<int> rows = memory.Reserve(ref _rows, batch.Count);
        int kept = 0;
        for (int i = 0; i < _count; i++)
        {
            rows[kept] = _count == batch.Count ? i : rows[i];
            kept += HasValue(columns, rows[kept]) ? 1 : 0;
        }

        _count = kept;
    }

    /// <summary>Returns the selected rows.</summary>
    public Batch Pick(in Batch batch) =>
        _count < batch.Count ? _picked.Gather(batch, _rows.AsSpan(0, _count))
        : batch.Columns.Length == columnCount ? batch
        : batch with { Columns = batch.Columns[..columnCount] };

    /// <summary>Returns the rows that have a value.</summary>
    public Batch WithoutNulls(in Batch batch)
    {
        SelectAll(batch.Count);
        DropEmpty(batch, columnCount);
        return Pick(batch);
    }

    private static bool HasValue(ReadOnlySpan<ColumnVector> columns, int row)
    {
        foreach (ref readonly ColumnVector column in columns)
        {
            if (!column.IsNull(row))
            {
                return true;
            }
        }

        return false;
    }
}
