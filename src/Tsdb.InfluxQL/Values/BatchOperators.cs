using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;

namespace Tsdb.InfluxQL.Values;

/// <summary>Applies <see cref="Operators"/> and functions to columns. An operand with one row is a constant. Not thread-safe.</summary>
internal sealed class BatchOperators(BatchMemory memory)
{
    private static readonly FieldValue True = FieldValue.From(true);

    private long[] _leftFloats = [];
    private long[] _rightFloats = [];

    public static ColumnVector Test(in ColumnVector strings, Func<ReadOnlySpan<byte>, bool> passes, ColumnBuffer result)
    {
        Vectorized.TestStrings(strings, passes, result.Reset(strings.Count, FieldType.Bool));
        return result.Values;
    }

    public ColumnVector Apply(BinaryOperator op, in ColumnVector left, in ColumnVector right, ColumnBuffer result)
    {
        FieldType type = op.IsArithmetic ? Operators.ResultType(op, left.Type, right.Type) : FieldType.Bool;
        if (!TryKernel(op, left, right, result.Reset(Math.Max(left.Count, right.Count), type)))
        {
            return ByRow(left, right, result, op, OfValues);
        }

        if (op is not (BinaryOperator.And or BinaryOperator.Or)) // to which the bits of a null are false
        {
            ReplaceNulls(left, right, result, op.IsComparison ? FieldValue.From(false) : default);
        }

        return result.Values;
    }

    public ColumnVector Apply(MathFunction function, in ColumnVector first, in ColumnVector second, ColumnBuffer result)
    {
        if (!IsSignedOrFloat(first) || !IsSignedOrFloat(second) || function.ResultType(first.Type) != FieldType.Float64)
        {
            return ByRow(first, second, result, function, static (math, x, y) => math.Apply(x, y));
        }

        ReadOnlySpan<double> xs = MemoryMarshal.Cast<long, double>(AsFloats(first, ref _leftFloats));
        ReadOnlySpan<double> ys = MemoryMarshal.Cast<long, double>(AsFloats(second, ref _rightFloats));
        Span<double> values = MemoryMarshal.Cast<long, double>(result.Reset(Math.Max(xs.Length, ys.Length), FieldType.Float64));
        for (int row = 0; row < values.Length; row++)
        {
            values[row] = function.OfFloats(xs[RowIn(first, row)], ys[RowIn(second, row)]);
        }

        ReplaceNulls(first, second, result, default);
        return result.Values;
    }

    private static int RowIn(in ColumnVector operand, int row) => operand.Count == 1 ? 0 : row;

    private static bool IsSignedOrFloat(in ColumnVector column) => column.Type is FieldType.Signed64 or FieldType.Float64;

    private static FieldValue OfValues(BinaryOperator op, FieldValue left, FieldValue right) => op switch
    {
        BinaryOperator.And => FieldValue.From(left == True && right == True),
        BinaryOperator.Or => FieldValue.From(left == True || right == True),
        { IsComparison: true } => FieldValue.From(Operators.Holds(op, left, right)),
        _ => Operators.Apply(op, left, right),
    };

    private static ColumnVector ByRow<T>(
        in ColumnVector left, in ColumnVector right, ColumnBuffer result, T operation, Func<T, FieldValue, FieldValue, FieldValue> apply)
    {
        result.Clear();
        for (int row = 0; row < Math.Max(left.Count, right.Count); row++)
        {
            result.Add(apply(operation, left[RowIn(left, row)], right[RowIn(right, row)]));
        }

        return result.Values;
    }

    private static void ReplaceNulls(in ColumnVector left, in ColumnVector right, ColumnBuffer result, FieldValue outcome)
    {
        if (!left.MayHaveNulls && !right.MayHaveNulls)
        {
            return;
        }

        for (int row = 0; row < result.Count; row++)
        {
            if (left.IsNull(RowIn(left, row)) || right.IsNull(RowIn(right, row)))
            {
                result.Set(row, outcome);
            }
        }
    }

    private static Outcomes OutcomesOf(BinaryOperator comparison) => comparison switch
    {
        BinaryOperator.Equal => Outcomes.Equal,
        BinaryOperator.NotEqual => Outcomes.Less | Outcomes.Greater,
        BinaryOperator.Less => Outcomes.Less,
        BinaryOperator.LessOrEqual => Outcomes.Less | Outcomes.Equal,
        BinaryOperator.Greater => Outcomes.Greater,
        _ => Outcomes.Greater | Outcomes.Equal,
    };

    private static bool Run<TKernel>(TKernel kernel, ReadOnlySpan<long> left, ReadOnlySpan<long> right, Span<long> result)
        where TKernel : struct, IKernel
    {
        Vectorized.Apply(kernel, left, right, result);
        return true;
    }

    private static bool TryNumbers<T>(BinaryOperator op, ReadOnlySpan<long> left, ReadOnlySpan<long> right, Span<long> result) => op switch
    {
        BinaryOperator.Add => Run(default(AddKernel<T>), left, right, result),
        BinaryOperator.Subtract => Run(default(SubtractKernel<T>), left, right, result),
        BinaryOperator.Multiply => Run(default(MultiplyKernel<T>), left, right, result),
        BinaryOperator.Divide => Run(default(DivideKernel), left, right, result),
        _ => op.IsComparison && Run(new CompareKernel<T>(OutcomesOf(op)), left, right, result),
    };

    private bool TryKernel(BinaryOperator op, in ColumnVector left, in ColumnVector right, Span<long> result) => (left.Type, right.Type, op) switch
    {
        (FieldType.Bool, FieldType.Bool, BinaryOperator.And) => Run(default(AndKernel), left.Bits, right.Bits, result),
        (FieldType.Bool, FieldType.Bool, BinaryOperator.Or) => Run(default(OrKernel), left.Bits, right.Bits, result),
        (FieldType.Bool, FieldType.Bool, BinaryOperator.Equal or BinaryOperator.NotEqual)
            or (FieldType.Signed64, FieldType.Signed64, not BinaryOperator.Divide) => TryNumbers<long>(op, left.Bits, right.Bits, result),
        _ => IsSignedOrFloat(left) && IsSignedOrFloat(right)
            && TryNumbers<double>(op, AsFloats(left, ref _leftFloats), AsFloats(right, ref _rightFloats), result),
    };

    private ReadOnlySpan<long> AsFloats(in ColumnVector numbers, ref long[] buffer)
    {
        if (numbers.Type == FieldType.Float64)
        {
            return numbers.Bits;
        }

        Span<long> floats = memory.Reserve(ref buffer, numbers.Count);
        Vectorized.ToFloats(numbers.Bits, floats);
        return floats;
    }

    /// <summary>Divides floats. Division by zero gives 0.</summary>
    private readonly struct DivideKernel : IKernel
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector<long> Apply(Vector<long> left, Vector<long> right) => Vector.AndNot(
            (left.As<long, double>() / right.As<long, double>()).As<double, long>(), Vector.Equals(right.As<long, double>(), Vector<double>.Zero));
    }
}
