using System.Runtime.CompilerServices;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Evaluation;

/// <summary>Applies a kernel to its arguments. A strict one sees only the rows without nulls.</summary>
internal sealed class KernelEvaluator(Expr expression, Evaluator[] arguments, BatchMemory memory, StatementContext context)
    : Evaluator(ColumnsOf(arguments), memory)
{
    private readonly Kernel _kernel = expression switch
    {
        Compare compare => Predicates.Of(compare),
        InList list => Predicates.Of(list),
        Matches matches => Predicates.Of(matches),
        Not => Predicates.Negate,
        IsNull => Predicates.TestNull,
        Cast cast => Casts.KernelOf(cast),
        TimeBin bin => Kernels.PerBin(bin.Bins, bin.Bins.Floor),
        _ => ((Call)expression).Kernel,
    };

    private readonly bool _isStrict = expression is not (IsNull or Call { IsStrict: false });
    private readonly ColumnVector[] _values = new ColumnVector[arguments.Length];
    private readonly ColumnBuffer _result = new(memory);
    private ColumnBuffer[]? _buffers; // for each argument without nulls, and for the result with them
    private int[] _rows = [];

    protected override bool IsCheap { get; } = expression is Compare { Left: ColumnRef, Right: Constant } or Matches { Operand: ColumnRef } or IsNull or Not;

    protected override ColumnVector Compute(in RowBatch batch)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        context.Stop.ThrowIfCancellationRequested();
        bool hasNulls = false;
        for (int i = 0; i < arguments.Length; i++)
        {
            _values[i] = arguments[i].Evaluate(batch);
            hasNulls |= _values[i].MayHaveNulls;
        }

        if (!_isStrict || !hasNulls)
        {
            return Apply();
        }

        ReadOnlySpan<int> rows = NonNull.List(_values, Memory.Reserve(ref _rows, batch.Count));
        if (rows.IsEmpty)
        {
            return _result.Repeat(default, batch.Count);
        }

        _buffers ??= [.. Enumerable.Range(0, arguments.Length + 1).Select(_ => new ColumnBuffer(Memory))];
        for (int i = 0; i < arguments.Length; i++)
        {
            bool isRepeated = _values[i].IsUniform && arguments[i].IsConstant(batch);
            _values[i] = isRepeated ? _values[i].Slice(0, rows.Length) : _buffers[i].Gather(_values[i], rows);
        }

        return _buffers[^1].Scatter(Apply(), rows, batch.Count);
    }

    private ColumnVector Apply()
    {
        _result.Clear();
        _kernel(_values, _result, context);
        return _result.Values;
    }
}
