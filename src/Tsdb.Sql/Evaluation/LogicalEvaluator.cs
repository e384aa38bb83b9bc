using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;

namespace Tsdb.Sql.Evaluation;

/// <summary>Three-valued <c>AND</c> and <c>OR</c>. An operand that can fail sees only the rows that those before it left undecided.</summary>
internal sealed class LogicalEvaluator(Logical logical, Evaluator[] operands, BatchMemory memory) : Evaluator(ColumnsOf(operands), memory)
{
    private const int BooleanOrNull = (1 << (int)FieldType.Bool) | (1 << (int)FieldType.None);

    private readonly bool[] _mayFail = [.. logical.Operands.Select(operand => operand.SelfAndDescendants().Any(MayFail))];
    private readonly ColumnBuffer _scattered = new(memory);
    private long[] _bits = [];
    private FieldType[] _types = [];
    private int[] _rows = [];

    protected override ColumnVector Compute(in RowBatch batch)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();

        // A null leaves a row's bit undecided, and only marks its type.
        long undecided = logical.IsAnd ? 1 : 0;
        Span<long> bits = Memory.Reserve(ref _bits, batch.Count);
        Span<FieldType> types = Memory.Reserve(ref _types, batch.Count);
        bits.Fill(undecided);
        types.Fill(FieldType.Bool);
        bool hasNulls = false;
        for (int i = 0; i < operands.Length && bits.Contains(undecided); i++)
        {
            ColumnVector value = i > 0 && _mayFail[i] ? EvaluateWhere(operands[i], batch, undecided) : operands[i].Evaluate(batch);
            hasNulls |= value.MayHaveNulls;
            Combine(value, bits, types);
        }

        if (!hasNulls)
        {
            return new ColumnVector(_bits, null, null, 1 << (int)FieldType.Bool, 0, batch.Count);
        }

        for (int row = 0; row < bits.Length; row++)
        {
            types[row] = bits[row] == undecided ? types[row] : FieldType.Bool;
            bits[row] &= types[row] == FieldType.Bool ? 1 : 0;
        }

        return new ColumnVector(_bits, _types, null, BooleanOrNull, 0, batch.Count);
    }

    private static bool MayFail(Expr node) => node is Cast { Operand.Type.Kind: SqlKind.Text } || (node is Call or Cast && node.Type != SqlType.Float64);

    private void Combine(in ColumnVector value, Span<long> bits, Span<FieldType> types)
    {
        ReadOnlySpan<long> outcomes = value.Bits;
        if (value.MayHaveNulls)
        {
            for (int row = 0; row < bits.Length; row++)
            {
                types[row] &= value.TypeAt(row);
                bits[row] = logical.IsAnd ? bits[row] & (outcomes[row] | (value.IsNull(row) ? 1L : 0)) : bits[row] | outcomes[row];
            }
        }
        else if (logical.IsAnd)
        {
            Vectorized.Apply(default(AndKernel), bits, outcomes, bits);
        }
        else
        {
            Vectorized.Apply(default(OrKernel), bits, outcomes, bits);
        }
    }

    private ColumnVector EvaluateWhere(Evaluator operand, in RowBatch batch, long undecided)
    {
        Span<int> rows = Memory.Reserve(ref _rows, batch.Count);
        int count = 0;
        for (int row = 0; row < rows.Length; row++)
        {
            rows[count] = row;
            count += _bits[row] == undecided ? 1 : 0;
        }

        ColumnVector value = operand.Evaluate(batch, rows[..count]);
        return count == batch.Count ? value : _scattered.Scatter(value, rows[..count], batch.Count);
    }
}
