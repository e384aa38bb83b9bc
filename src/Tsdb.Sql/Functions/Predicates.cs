using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>The kernels of conditions.</summary>
internal static class Predicates
{
    public static void Negate(ColumnVector[] arguments, ColumnBuffer result, StatementContext _) =>
        Vectorized.Apply(default(SubtractKernel<long>), [1], arguments[0].Bits, result.Extend(arguments[0].Count, FieldType.Bool));

    public static void TestNull(ColumnVector[] arguments, ColumnBuffer result, StatementContext _)
    {
        ColumnVector value = arguments[0];
        Span<long> bits = result.Extend(value.Count, FieldType.Bool);
        bits.Fill(value.IsNull(0) ? 1 : 0);
        for (int row = 1; !value.IsUniform && row < bits.Length; row++)
        {
            bits[row] = value.IsNull(row) ? 1 : 0;
        }
    }

    public static Kernel Of(Compare compare)
    {
        Outcomes outcomes = compare.Operator switch
        {
            Comparator.Equal => Outcomes.Equal,
            Comparator.NotEqual => Outcomes.Less | Outcomes.Greater,
            Comparator.Less => Outcomes.Less,
            Comparator.LessOrEqual => Outcomes.Less | Outcomes.Equal,
            Comparator.Greater => Outcomes.Greater,
            _ => Outcomes.Greater | Outcomes.Equal,
        };
        SqlType left = compare.Left.Type;
        SqlType right = compare.Right.Type;
        return left.Kind switch
        {
            SqlKind.Float64 => Kernels.OfVectors(SqlType.Boolean, new FloatOrderKernel(outcomes)),
            SqlKind.Text when compare.Right is Constant => (arguments, result, _) => Vectorized.TestStrings(
                arguments[0],
                text => HoldsFor(text, arguments[1].TextAt(0)) != 0,
                result.Extend(arguments[0].Count, FieldType.Bool),
                compare.Operator == Comparator.Equal ? arguments[1].TextAt(0) : []),
            SqlKind.Text => Kernels.OfRows(SqlType.Boolean, row => HoldsFor(row.Text(0), row.Text(1))),
            _ when left.Kind != right.Kind =>
                Kernels.OfBits(SqlType.Boolean, (a, b) => Holds(Arithmetic.Widen(a, left).CompareTo(Arithmetic.Widen(b, right)))),
            SqlKind.UInt64 => Kernels.OfVectors(SqlType.Boolean, new CompareKernel<ulong>(outcomes)),
            _ => Kernels.OfVectors(SqlType.Boolean, new CompareKernel<long>(outcomes)),
        };

        long Holds(int order) => ((int)outcomes >> (Math.Sign(order) + 1)) & 1;

        // Equality must agree with the hash tables of joins and groups.
        long HoldsFor(ReadOnlySpan<byte> a, ReadOnlySpan<byte> b) =>
            Holds(compare.Operator is Comparator.Equal or Comparator.NotEqual ? a.SequenceCompareTo(b) : TextOrder.CompareKeys(a, b));
    }

    public static Kernel Of(InList list)
    {
        if (list.Operand.Type == SqlType.Text)
        {
            var texts = new HashSet<byte[]>(list.Values.Select(value => Encoding.UTF8.GetBytes(value.AsString())), BytesComparer.Instance);
            Func<ReadOnlySpan<byte>, bool> isListed = texts.GetAlternateLookup<ReadOnlySpan<byte>>().Contains;
            return (arguments, result, _) => Vectorized.TestStrings(arguments[0], isListed, result.Extend(arguments[0].Count, FieldType.Bool));
        }

        bool isFloat = list.Operand.Type == SqlType.Float64;
        HashSet<long> keys = [.. ColumnBuffer.Of(list.Values).Bits.ToArray().Select(KeyOf)];
        return Kernels.OfBits(SqlType.Boolean, (bits, _) => keys.Contains(KeyOf(bits)) ? 1 : 0);

        long KeyOf(long bits) => isFloat ? OrderOfFloat(bits) : bits;
    }

    public static Kernel Of(Matches matches)
    {
        RegexPattern pattern = RegexPattern.Parse(matches.Pattern);
        byte[] infix = pattern.FindInfix();
        return (arguments, result, context) => Vectorized.TestStrings(arguments[0], text =>
        {
            context.Stop.ThrowIfCancellationRequested();
            return pattern.IsMatchCancelable(text, context.Stop);
        }, result.Extend(arguments[0].Count, FieldType.Bool), infix);
    }

    /// <summary><c>greatest</c> or <c>least</c>, which skip nulls.</summary>
    public static Kernel Extreme(SqlType type, int sign) => (arguments, result, _) =>
    {
        for (int row = 0; row < arguments[0].Count; row++)
        {
            ref ColumnVector best = ref arguments[0];
            foreach (ref ColumnVector other in arguments.AsSpan(1))
            {
                if (!other.IsNull(row) && (best.IsNull(row) || Math.Sign(Order(type, other, best, row)) == sign))
                {
                    best = ref other;
                }
            }

            result.Extend(1, best.TypeAt(row))[0] = best.TypeAt(row) == FieldType.Text ? result.Strings.Add(best.TextAt(row)) : best.Bits[row];
        }
    };

    private static int Order(SqlType type, in ColumnVector left, in ColumnVector right, int row) => type.Kind switch
    {
        SqlKind.Text => TextOrder.Compare(left.TextAt(row), right.TextAt(row)),
        SqlKind.Float64 => OrderOfFloat(left.Bits[row]).CompareTo(OrderOfFloat(right.Bits[row])),
        _ => Arithmetic.Widen(left.Bits[row], type).CompareTo(Arithmetic.Widen(right.Bits[row], type)),
    };

    private static long OrderOfFloat(long bits) =>
        double.IsNaN(BitConverter.Int64BitsToDouble(bits)) ? long.MaxValue : Math.Sign(bits) * (bits & long.MaxValue);

    private readonly struct FloatOrderKernel(Outcomes outcomes) : IKernel
    {
        private readonly CompareKernel<double> _numbers = new(outcomes);
        private readonly CompareKernel<long> _masks = new(outcomes);

        // The mask of a number is -1 and that of NaN is 0, which is their order.
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector<long> Apply(Vector<long> left, Vector<long> right)
        {
            Vector<long> leftMask = Vector.Equals(left.As<long, double>(), left.As<long, double>());
            Vector<long> rightMask = Vector.Equals(right.As<long, double>(), right.As<long, double>());
            return _numbers.Apply(left, right) | Vector.AndNot(_masks.Apply(leftMask, rightMask), leftMask & rightMask);
        }
    }
}
