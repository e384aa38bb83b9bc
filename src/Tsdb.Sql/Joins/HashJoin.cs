using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Joins;

/// <summary>Runs a join of any kind. It holds the right input, and streams the left.</summary>
internal sealed class HashJoin
{
    private readonly BatchMemory _memory;
    private readonly QueryBudget _budget;
    private readonly JoinIndex _index;
    private readonly Evaluator? _residual;
    private readonly Picker _leftPicker;
    private readonly Picker _rightPicker;
    private readonly int _batchRows;
    private readonly int[] _leftRows = [];
    private readonly int[] _rightRows = [];
    private readonly bool[] _isRightMatched = [];
    private bool[] _isLeftMatched = [];
    private RowRange[] _candidates = [];

    private HashJoin(JoinPlan plan, IEnumerable<RowBatch> right, BatchMemory memory, StatementContext context)
    {
        var condition = JoinCondition.Of(plan);
        _memory = memory;
        _budget = context.Budget;
        _index = new JoinIndex(plan, condition, right, memory, context);
        _residual = condition.Residual is null ? null : Evaluator.Create(condition.Residual, plan.Output, memory, context);
        _leftPicker = new Picker(memory);
        _rightPicker = new Picker(memory);
        _batchRows = context.BatchRowsOf(plan.Output.Count);
        memory.Reserve(ref _leftRows, _batchRows);
        memory.Reserve(ref _rightRows, _batchRows);
        memory.Reserve(ref _isRightMatched, _index.Rows.Count).Clear();
    }

    public static IEnumerable<RowBatch> Run(JoinPlan plan, IEnumerable<RowBatch> left, IEnumerable<RowBatch> right, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var join = new HashJoin(plan, right, memory, context);
        foreach (RowBatch batch in left)
        {
            foreach (RowBatch joined in join.Matches(batch).Concat(plan.Kind is JoinKind.Left or JoinKind.Full ? join.Unmatched(batch, isLeft: true) : []))
            {
                yield return joined;
            }
        }

        if (plan.Kind is JoinKind.Right or JoinKind.Full)
        {
            foreach (RowBatch joined in join.Unmatched(new RowStore(plan.Left.Output.Count, memory).Rows, isLeft: false))
            {
                yield return joined;
            }
        }
    }

    private IEnumerable<RowBatch> Matches(RowBatch left)
    {
        _index.Find(left, _memory.Reserve(ref _candidates, left.Count));
        _memory.Reserve(ref _isLeftMatched, left.Count).Clear();
        for (int row = 0; row < left.Count;)
        {
            _budget.ThrowIfStopped();
            int count = KeepMatches(left, TakeCandidates(ref row, left.Count));
            if (count > 0)
            {
                yield return Pairs(left, count);
            }
        }
    }

    // Lists a batch of pairs, and advances to the first left row that has more.
    private int TakeCandidates(ref int row, int rowCount)
    {
        ReadOnlySpan<int> order = _index.Order;
        int count = 0;
        for (; row < rowCount; row++)
        {
            (int position, int end) = _candidates[row];
            for (; position < end; position++)
            {
                if (count == _batchRows)
                {
                    _candidates[row] = new RowRange(position, end);
                    return count;
                }

                _leftRows[count] = row;
                _rightRows[count++] = order[position];
            }
        }

        return count;
    }

    private int KeepMatches(in RowBatch left, int count)
    {
        ReadOnlySpan<long> outcomes = _residual is null || count == 0 ? [] : _residual.Evaluate(Pairs(left, count)).Bits;
        int kept = 0;
        for (int i = 0; i < count; i++)
        {
            if (outcomes.IsEmpty || outcomes[i] != 0)
            {
                _isLeftMatched[_leftRows[i]] = true;
                _isRightMatched[_rightRows[i]] = true;
                _leftRows[kept] = _leftRows[i];
                _rightRows[kept++] = _rightRows[i];
            }
        }

        return kept;
    }

    private IEnumerable<RowBatch> Unmatched(RowBatch left, bool isLeft)
    {
        bool[] isMatched = isLeft ? _isLeftMatched : _isRightMatched;
        int rowCount = isLeft ? left.Count : _index.Rows.Count;
        for (int row = 0, count = 0; row < rowCount; row++)
        {
            if (!isMatched[row])
            {
                _leftRows[count] = isLeft ? row : Picker.NoRow;
                _rightRows[count++] = isLeft ? Picker.NoRow : row;
            }

            if (count == _batchRows || (count > 0 && row == rowCount - 1))
            {
                yield return Pairs(left, count);
                count = 0;
            }
        }
    }

    private RowBatch Pairs(in RowBatch left, int count)
    {
        RowBatch picked = _leftPicker.Pick(left, _leftRows.AsSpan(0, count));
        ulong constants = picked.Constants & (RowBatch.BitOf(picked.Columns.Length) - 1);
        return new RowBatch(count, [.. picked.Columns, .. _rightPicker.Pick(_index.Rows, _rightRows.AsSpan(0, count)).Columns], constants);
    }
}
