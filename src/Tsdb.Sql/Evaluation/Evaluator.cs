using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Evaluation;

/// <summary>Computes an expression for the rows of batches. A result is valid until the next call, and as long as its batch. Not thread-safe.</summary>
internal abstract class Evaluator(int[] columns, BatchMemory memory)
{
    private const int MinRowsPerString = 2;

    private readonly int[] _columns = columns;
    private ColumnBuffer[]? _selected;
    private ColumnVector[]? _selectedValues;
    private ColumnBuffer? _distinct;
    private ColumnBuffer? _expanded;
    private long[] _repeated = [];
    private int _repeatedCount;
    private int[] _scratch = [];

    protected BatchMemory Memory => memory;

    /// <summary>True if computing a row costs less than finding the distinct strings.</summary>
    protected virtual bool IsCheap => false;

    public static Evaluator Create(Expr expression, IReadOnlyList<ColumnRef> input, BatchMemory memory, StatementContext context) =>
        Create(expression, column => input.TakeWhile(other => other != column).Count(), memory, context);

    public static Evaluator Create(Expr expression, Func<ColumnRef, int> positionOf, BatchMemory memory, StatementContext context)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        context.Stop.ThrowIfCancellationRequested();
        Evaluator[] children = [.. expression.Children.Select(child => Create(child, positionOf, memory, context))];
        return expression switch
        {
            ColumnRef column => new ColumnEvaluator(positionOf(column), memory),
            Constant constant => new ConstantEvaluator(new ColumnBuffer(memory).Repeat(constant.Value, 1), memory),
            Logical logical => new LogicalEvaluator(logical, children, memory),
            Case choice => new ChoiceEvaluator(children[..choice.Conditions.Count], children[choice.Conditions.Count..], memory),
            Coalesce => new ChoiceEvaluator([], children, memory),
            _ => new KernelEvaluator(expression, children, memory, context),
        };
    }

    public bool IsConstant(in RowBatch batch)
    {
        foreach (int column in _columns)
        {
            if (!batch.IsConstant(column))
            {
                return false;
            }
        }

        return true;
    }

    public ColumnVector Evaluate(in RowBatch batch)
    {
        if (batch.Count == 1 || this is ColumnEvaluator)
        {
            return Compute(batch);
        }

        if (IsConstant(batch))
        {
            return Repeat(Compute(batch with { Count = 1 }), batch.Count);
        }

        bool hasFewStrings = _columns is [int only] && batch.Columns[only] is { Type: FieldType.Text } text
            && text.Strings!.Count <= batch.Count / MinRowsPerString;
        return hasFewStrings && !IsCheap ? ComputePerString(batch) : Compute(batch);
    }

    /// <summary>Computes only some rows, which ascend. There is at least one.</summary>
    public ColumnVector Evaluate(in RowBatch batch, ReadOnlySpan<int> rows) =>
        Evaluate(rows.Length == batch.Count || IsConstant(batch) ? batch with { Count = rows.Length } : Select(batch, rows));

    protected static int[] ColumnsOf(IEnumerable<Evaluator> children) => [.. children.SelectMany(child => child._columns).Distinct()];

    /// <summary>Computes the rows of a batch, whose columns may be longer.</summary>
    protected abstract ColumnVector Compute(in RowBatch batch);

    private ColumnVector Repeat(in ColumnVector value, int count)
    {
        if (_repeatedCount < count || _repeated[0] != value.Bits[0])
        {
            memory.Reserve(ref _repeated, count).Fill(value.Bits[0]);
            _repeatedCount = count;
        }

        return new ColumnVector(_repeated, null, value.Strings, 1 << (int)value.TypeAt(0), 0, count);
    }

    // Strings that no row uses are left out, because they could fail.
    private ColumnVector ComputePerString(in RowBatch batch)
    {
        ColumnVector text = batch.Columns[_columns[0]];
        int nullCode = text.Strings!.Count;
        Span<int> scratch = memory.Reserve(ref _scratch, (2 * batch.Count) + nullCode + 1);
        Span<int> places = scratch[..batch.Count];
        Span<int> firstRows = scratch.Slice(batch.Count, batch.Count);
        Span<int> placeOfCode = scratch[(2 * batch.Count)..];
        placeOfCode.Fill(-1);
        ReadOnlySpan<long> codes = text.Bits;
        int count = 0;
        for (int row = 0; row < places.Length; row++)
        {
            ref int place = ref placeOfCode[!text.IsUniform && text.IsNull(row) ? nullCode : (int)codes[row]];
            if (place < 0)
            {
                place = count;
                firstRows[count++] = row;
            }

            places[row] = place;
        }

        // The batch may itself be the selection, so the distinct strings need buffers of their own.
        var distinct = (ColumnVector[])batch.Columns.Clone();
        distinct[_columns[0]] = (_distinct ??= new ColumnBuffer(memory)).Gather(text, firstRows[..count]);
        return (_expanded ??= new ColumnBuffer(memory)).Gather(Compute(new RowBatch(count, distinct)), places);
    }

    private RowBatch Select(in RowBatch batch, ReadOnlySpan<int> rows)
    {
        _selected ??= [.. _columns.Select(_ => new ColumnBuffer(memory))];
        _selectedValues ??= new ColumnVector[batch.Columns.Length];
        for (int i = 0; i < _columns.Length; i++)
        {
            _selectedValues[_columns[i]] = _selected[i].Gather(batch.Columns[_columns[i]], rows);
        }

        return new RowBatch(rows.Length, _selectedValues, batch.Constants);
    }

    private sealed class ColumnEvaluator(int index, BatchMemory memory) : Evaluator([index], memory)
    {
        protected override ColumnVector Compute(in RowBatch batch) => batch.Columns[_columns[0]].Slice(0, batch.Count);
    }

    private sealed class ConstantEvaluator(ColumnVector value, BatchMemory memory) : Evaluator([], memory)
    {
        protected override ColumnVector Compute(in RowBatch batch) => value;
    }
}
