using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Rows;

/// <summary>Computes a column for each of some expressions.</summary>
internal sealed class Projector
{
    private readonly Expr[] _values;
    private readonly Evaluator[] _evaluators;
    private Dictionary<Expr, int>? _positions;

    public Projector(IEnumerable<Expr> values, IReadOnlyList<ColumnRef> input, BatchMemory memory, StatementContext context)
    {
        _values = [.. values];
        Dictionary<Expr, int> inputs = PositionsOf(input);
        _evaluators = Array.ConvertAll(_values, value => Evaluator.Create(value, column => inputs[column], memory, context));
    }

    public int ColumnCount => _values.Length;

    /// <summary>Keeps the input's columns, and adds the values that are not among them.</summary>
    public static Projector Extending(IReadOnlyList<ColumnRef> input, IEnumerable<Expr> values, BatchMemory memory, StatementContext context) =>
        new(input.Union(values), input, memory, context);

    public int IndexOf(Expr value) => (_positions ??= PositionsOf(_values)).GetValueOrDefault(value, -1);

    public SortColumn ColumnOf(SortKey key) => new(IndexOf(key.Value), key.IsDescending, key.NullsFirst);

    /// <summary>Returns the columns of some of the values from a result.</summary>
    public RowBatch Select(RowBatch result, IEnumerable<Expr> values) => new(result.Count, [.. values.Select(value => result.Columns[IndexOf(value)])]);

    public RowBatch Apply(RowBatch batch)
    {
        var columns = new ColumnVector[_evaluators.Length];
        ulong constants = 0;
        for (int i = 0; i < columns.Length; i++)
        {
            columns[i] = _evaluators[i].Evaluate(batch);
            constants |= _evaluators[i].IsConstant(batch) ? RowBatch.BitOf(i) : 0;
        }

        return new RowBatch(batch.Count, columns, constants);
    }

    // A search for each of thousands of columns would take quadratic time.
    private static Dictionary<Expr, int> PositionsOf(IReadOnlyList<Expr> values)
    {
        var positions = new Dictionary<Expr, int>(values.Count);
        for (int i = 0; i < values.Count; i++)
        {
            positions.TryAdd(values[i], i);
        }

        return positions;
    }
}
