using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>Holds copies of rows.</summary>
internal sealed class RowStore(int columnCount, BatchMemory memory)
{
    private const int MinGrowthBytes = 32 << 10;

    private readonly ColumnBuffer[] _columns = [.. Enumerable.Range(0, columnCount).Select(_ => new ColumnBuffer(memory))];
    private long _keptBytes;

    public int Count { get; private set; }

    /// <summary>All rows, until they change.</summary>
    public RowBatch Rows => new(Count, Array.ConvertAll(_columns, column => column.Values));

    /// <summary>True if enough was added since the last <see cref="Keep"/> to pay for another.</summary>
    public bool HasDoubled => SizeBytes > (2 * _keptBytes) + MinGrowthBytes;

    public long SizeBytes => _columns.Sum(column => column.Values.SizeBytes);

    /// <summary>Returns all rows of some batches as one, which may be empty.</summary>
    public static RowBatch Collect(IEnumerable<RowBatch> batches, int columnCount, BatchMemory memory)
    {
        var store = new RowStore(columnCount, memory);
        foreach (RowBatch batch in batches)
        {
            store.Append(batch);
        }

        return store.Rows;
    }

    public void Append(in RowBatch batch)
    {
        for (int i = 0; i < _columns.Length; i++)
        {
            _columns[i].Append(batch.Columns[i]);
        }

        Count = checked(Count + batch.Count);
    }

    public void Clear()
    {
        Array.ForEach(_columns, column => column.Clear());
        (Count, _keptBytes) = (0, 0);
    }

    /// <summary>Keeps only some rows, in the given order, and their strings.</summary>
    public void Keep(ReadOnlySpan<int> rows, QueryBudget budget)
    {
        foreach (ColumnBuffer column in _columns)
        {
            using var scratch = new BatchMemory(budget);
            var kept = new ColumnBuffer(scratch);
            kept.Append(new ColumnBuffer(scratch).Gather(column.Values, rows));
            column.Clear();
            column.Append(kept.Values);
        }

        Count = rows.Length;
        _keptBytes = SizeBytes;
    }
}
