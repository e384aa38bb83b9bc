using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>Copies some rows of a batch, whose strings they share. A copy is valid until the next.</summary>
internal sealed class Picker(BatchMemory memory)
{
    /// <summary>Stands for a row of nulls.</summary>
    public const int NoRow = -1;

    private readonly List<ColumnBuffer> _buffers = [];
    private int[] _rows = [];
    private int[] _places = [];
    private Picker? _present;

    public ColumnVector Pick(in ColumnVector column, ReadOnlySpan<int> rows) => Pick(new RowBatch(column.Count, [column]), rows).Columns[0];

    public RowBatch Pick(in RowBatch batch, ReadOnlySpan<int> rows)
    {
        while (_buffers.Count < batch.Columns.Length)
        {
            _buffers.Add(new ColumnBuffer(memory));
        }

        if (rows.Contains(NoRow))
        {
            return PickWithNulls(batch, rows);
        }

        var columns = new ColumnVector[batch.Columns.Length];
        for (int i = 0; i < columns.Length; i++)
        {
            bool needsNoCopy = batch.IsConstant(i) && rows.Length <= batch.Count;
            columns[i] = needsNoCopy ? batch.Columns[i].Slice(0, rows.Length) : _buffers[i].Gather(batch.Columns[i], rows);
        }

        return new RowBatch(rows.Length, columns, batch.Constants);
    }

    private RowBatch PickWithNulls(in RowBatch batch, ReadOnlySpan<int> rows)
    {
        Span<int> present = memory.Reserve(ref _rows, rows.Length);
        Span<int> places = memory.Reserve(ref _places, rows.Length);
        int count = 0;
        for (int i = 0; i < rows.Length; i++)
        {
            present[count] = rows[i];
            places[count] = i;
            count += rows[i] == NoRow ? 0 : 1;
        }

        ColumnVector[] columns = (_present ??= new Picker(memory)).Pick(batch, present[..count]).Columns;
        for (int i = 0; i < columns.Length; i++)
        {
            columns[i] = _buffers[i].Scatter(columns[i], places[..count], rows.Length);
        }

        return new RowBatch(rows.Length, columns);
    }
}
