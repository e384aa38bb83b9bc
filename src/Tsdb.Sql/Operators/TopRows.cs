using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Operators;

/// <summary>Holds the rows that may be among the first of a sort. When they have doubled, it keeps the best; later ones must beat the last of these.</summary>
internal sealed class TopRows(SortColumn[] keys, int limit, int columnCount, BatchMemory memory, QueryBudget budget)
{
    private readonly RowStore _store = new(columnCount, memory);
    private readonly Picker _picker = new(memory);
    private readonly Checkpoint _checkpoint = new(budget);
    private long[] _leadingKeys = [];
    private int[] _rows = [];
    private bool _isFull;

    public RowBatch Rows => _store.Rows;

    /// <summary>Receives the first key of the last row that is kept.</summary>
    public TopBound? Bound { private get; init; }

    public void Add(in RowBatch batch)
    {
        _store.Append(_isFull ? _picker.Pick(batch, ListBetter(batch)) : batch);

        // Behind a bound, few rows arrive, so waiting for their size to double would leave it loose.
        if (_store.Count > limit && (_store.HasDoubled || (Bound is not null && _store.Count / 2 >= limit)))
        {
            using var scratch = new BatchMemory(budget);
            _store.Keep(new RowOrder(_store.Count, scratch, budget).ThenBy(Rows, keys).Rows[..limit], budget);
            _isFull = true;
            if (Bound is not null && !Rows.Columns[keys[0].Index].IsNull(limit - 1))
            {
                Bound.Tighten(WorstKey(keys[0]));
            }
        }
    }

    private long WorstKey(SortColumn key) => ValueOrder.KeysOf(Rows.Columns[key.Index].Slice(limit - 1, 1), key.IsDescending, memory, ref _leadingKeys)[0];

    private Span<int> ListBetter(RowBatch batch)
    {
        // The first key rules out most rows without a full comparison.
        ColumnVector[] held = Rows.Columns;
        ReadOnlySpan<long> leading = [];
        long worst = 0;
        if (keys is [var key, ..] && batch.Columns[key.Index] is { MayHaveNulls: false, Type: not FieldType.Text } column && !held[key.Index].IsNull(limit - 1))
        {
            worst = WorstKey(key);
            leading = ValueOrder.KeysOf(column, key.IsDescending, memory, ref _leadingKeys);
        }

        Span<int> rows = memory.Reserve(ref _rows, batch.Count);
        int count = 0;
        for (int row = 0; row < rows.Length; row++)
        {
            bool isUndecided = leading.IsEmpty || leading[row] == worst;
            if (isUndecided ? SortColumn.Compare(keys, batch.Columns, row, held, limit - 1, _checkpoint) < 0 : leading[row] < worst)
            {
                rows[count++] = row;
            }
        }

        return rows[..count];
    }
}
