using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Joins;

/// <summary>Holds the right rows of a join, sorted by key and bound, so that the candidates for a left row are adjacent.</summary>
internal sealed class JoinIndex
{
    private readonly KeyTable _keys;
    private readonly Projector _leftKeys;
    private readonly Projector _leftBounds;
    private readonly JoinBound[] _bounds;
    private readonly RowRange[] _groups = [];
    private readonly RowOrder _order;
    private readonly bool _isAsOf;

    public JoinIndex(JoinPlan plan, JoinCondition condition, IEnumerable<RowBatch> right, BatchMemory memory, StatementContext context)
    {
        Compare[] equalities = [.. condition.Keys, .. condition.NullSafeKeys];
        _isAsOf = plan.AsOf is not null;
        _keys = new KeyTable([.. equalities.Select(key => key.Right.Type.Storage)], memory, context.Budget);
        _leftKeys = new Projector(equalities.Select(key => key.Left), plan.Left.Output, memory, context);
        _leftBounds = new Projector(condition.Bounds.Select(bound => bound.Left), plan.Left.Output, memory, context);

        using var scratch = new BatchMemory(context.Budget);
        IReadOnlyList<ColumnRef> input = plan.Right.Output;
        Expr[] compared = [.. condition.Bounds.Concat(condition.Keys).Select(compare => compare.Right)];
        var keys = new Projector(equalities.Select(key => key.Right), input, scratch, context);
        var columns = Projector.Extending(input, compared, scratch, context);
        var store = new RowStore(columns.ColumnCount, memory);
        var groups = new ColumnBuffer(scratch);
        foreach (RowBatch batch in right)
        {
            store.Append(columns.Apply(batch));
            _keys.Find(keys.Apply(batch), adds: true).AppendTo(groups);
        }

        // Rows with a null to compare match nothing, so a key with a null has an empty range.
        ColumnVector[] values = columns.Select(store.Rows, compared).Columns;
        Rows = columns.Select(store.Rows, input);
        _order = new RowOrder(store.Count, memory, context.Budget, required: values).ThenBy(groups.Values);
        memory.Reserve(ref _groups, _keys.Count).Clear();
        for (int start = 0, end; start < _order.Count; start = end)
        {
            end = _order.EndOfTie(start);
            _groups[groups.Bits[Order[start]]] = new RowRange(start, end);
        }

        if (condition.Bounds.Count > 0)
        {
            _order.ThenBy(values[0]);
        }

        _bounds = [.. condition.Bounds.Select((bound, i) => new JoinBound(bound.Operator, values[i], Order, _groups.AsSpan(0, _keys.Count), memory))];
    }

    public RowBatch Rows { get; }

    public ReadOnlySpan<int> Order => _order.Rows;

    /// <summary>Sets the candidates of each left row, as a range of <see cref="Order"/>.</summary>
    public void Find(in RowBatch left, Span<RowRange> ranges)
    {
        GroupRuns runs = _keys.Find(_leftKeys.Apply(left), adds: false);
        for (int run = 0; run < runs.Count; run++)
        {
            ranges[runs[run]].Fill(runs.Groups[run] < 0 ? default : _groups[runs.Groups[run]]);
        }

        ColumnVector[] values = _leftBounds.Apply(left).Columns;
        for (int i = 0; i < _bounds.Length; i++)
        {
            _bounds[i].Narrow(values[i], ranges);
        }

        for (int row = 0; _isAsOf && row < ranges.Length; row++)
        {
            if (ranges[row].Count > 1)
            {
                int nearest = _bounds[0].IsLower ? ranges[row].Start : ranges[row].End - 1;
                ranges[row] = new RowRange(nearest, nearest + 1);
            }
        }
    }
}
