using System.Numerics;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Values;

/// <summary>Arithmetic and comparison of values. Integers wrap around, and operands of the wrong kind give null or false.</summary>
/// <remarks>Division by zero gives 0, and so does the remainder of an integer. That of a float is NaN.</remarks>
internal static class Operators
{
    public static FieldValue Apply(BinaryOperator op, FieldValue left, FieldValue right) => ResultType(op, left.Type, right.Type) switch
    {
        FieldType.Float64 => FieldValue.From(OfFloats(op, left.AsDouble(), right.AsDouble())),
        FieldType.Signed64 => FieldValue.From(OfIntegers(op, left.AsInt64(), right.AsInt64())),
        FieldType.Unsigned64 => FieldValue.From(OfIntegers(op, ulong.CreateTruncating(Wide(left)), ulong.CreateTruncating(Wide(right)))),
        FieldType.Bool => FieldValue.From(OfIntegers(op, left.AsBoolean() ? 1 : 0, right.AsBoolean() ? 1 : 0) != 0),
        _ => default,
    };

    /// <summary>The type of an arithmetic operation's result; none if it is not defined for these operands.</summary>
    public static FieldType ResultType(BinaryOperator op, FieldType left, FieldType right)
    {
        if (left == FieldType.Bool && right == FieldType.Bool)
        {
            return op.IsBitwise ? FieldType.Bool : FieldType.None;
        }

        if (!left.IsNumber || !right.IsNumber)
        {
            return FieldType.None;
        }

        if (left == FieldType.Float64 || right == FieldType.Float64)
        {
            return op.IsBitwise ? FieldType.None : FieldType.Float64;
        }

        // Both operands are integers. Their quotient is a float, so 7 / 2 is 3.5.
        if (op == BinaryOperator.Divide)
        {
            return FieldType.Float64;
        }

        // A signed operand beside an unsigned one is read as unsigned, so -1 + 0u is 2^64 - 1.
        return left == right ? left : FieldType.Unsigned64;
    }

    /// <summary>Evaluates a comparison other than a regular expression match. Only numbers have an order.</summary>
    public static bool Holds(BinaryOperator op, FieldValue left, FieldValue right)
    {
        if (left.IsNumber && right.IsNumber)
        {
            return HoldsForNumbers(op, left, right);
        }

        // A null, or a value of another type, is neither equal nor unequal.
        if (left.IsNull || left.Type != right.Type)
        {
            return false;
        }

        return op switch
        {
            BinaryOperator.Equal => left == right,
            BinaryOperator.NotEqual => left != right,
            _ => false,
        };
    }

    /// <summary>The sort order: numbers by value, strings by their bytes, false before true, and other pairs by type.</summary>
    public static int Compare(FieldValue left, FieldValue right)
    {
        if (left.IsNumber && right.IsNumber)
        {
            return CompareNumbers(left, right);
        }

        if (left.Type != right.Type)
        {
            return (int)left.Type - (int)right.Type;
        }

        return left.Type switch
        {
            FieldType.Text => Utf8Order.Instance.Compare(left.AsString(), right.AsString()),
            FieldType.Bool => left.AsBoolean().CompareTo(right.AsBoolean()),
            _ => 0, // two nulls
        };
    }

    private static bool HoldsForNumbers(BinaryOperator op, FieldValue left, FieldValue right)
    {
        // Every comparison with NaN is false, even "not equal".
        if (double.IsNaN(left.AsDouble()) || double.IsNaN(right.AsDouble()))
        {
            return false;
        }

        int order = CompareNumbers(left, right);
        return op switch
        {
            BinaryOperator.Equal => order == 0,
            BinaryOperator.NotEqual => order != 0,
            BinaryOperator.Less => order < 0,
            BinaryOperator.LessOrEqual => order <= 0,
            BinaryOperator.Greater => order > 0,
            _ => order >= 0,
        };
    }

    private static int CompareNumbers(FieldValue left, FieldValue right)
    {
        // Integers are compared exactly: 2^53 and 2^53 + 1 are the same float.
        if (left.Type.IsInteger && right.Type.IsInteger)
        {
            return Wide(left).CompareTo(Wide(right));
        }

        return left.AsDouble().CompareTo(right.AsDouble());
    }

    // Int128 holds every signed and every unsigned value.
    private static Int128 Wide(FieldValue integer) => integer.Type == FieldType.Signed64 ? integer.AsInt64() : (Int128)integer.AsUInt64();

    private static double OfFloats(BinaryOperator op, double left, double right) => op switch
    {
        BinaryOperator.Add => left + right,
        BinaryOperator.Subtract => left - right,
        BinaryOperator.Multiply => left * right,
        BinaryOperator.Divide => right == 0 ? 0 : left / right,
        _ => left % right,
    };

    private static T OfIntegers<T>(BinaryOperator op, T left, T right)
        where T : IBinaryInteger<T> => op switch
        {
            BinaryOperator.Add => left + right,
            BinaryOperator.Subtract => left - right,
            BinaryOperator.Multiply => left * right,
            BinaryOperator.Modulo => T.IsZero(right) || (T.IsNegative(right) && right == -T.One) ? T.Zero : left % right, // MinValue % -1 overflows
            BinaryOperator.BitwiseAnd => left & right,
            BinaryOperator.BitwiseOr => left | right,
            _ => left ^ right,
        };
}
