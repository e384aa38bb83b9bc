using System.Numerics;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>The arithmetic and bitwise operators. Integers and times fail on overflow.</summary>
internal static class Arithmetic
{
    public static Int128 Widen(long bits, SqlType type) => type.Kind == SqlKind.UInt64 ? (Int128)(ulong)bits : bits;

    public static Expr Bind(string symbol, Expr left, Expr right) =>
        (IsNumeric(left) && IsNumeric(right) ? OfNumbers(symbol, left, right) : OfTimes(symbol, left, right))
        ?? throw new StatementException($"cannot compute {left.Type} {symbol} {right.Type}: add a cast");

    public static Expr Negate(Expr operand) => IsNumeric(operand) || operand.Type == SqlType.Duration
        ? Bind("*", operand, Constant.Of(FieldValue.From(-1L)))
        : throw new StatementException($"cannot negate {operand.Type}");

    private static bool IsNumeric(Expr operand) => operand.Type.IsNumber || operand.Type == SqlType.Null;

    private static Call? OfNumbers(string symbol, Expr left, Expr right)
    {
        SqlType type = Coercions.Common([left, right], SqlType.Int64);
        if (type != SqlType.Float64)
        {
            return OfIntegers(symbol, left, right, type);
        }

        Kernel? kernel = symbol switch
        {
            "+" => Kernels.OfVectors(type, default(AddKernel<double>)),
            "-" => Kernels.OfVectors(type, default(SubtractKernel<double>)),
            "*" => Kernels.OfVectors(type, default(MultiplyKernel<double>)),
            "/" => Kernels.OfVectors(type, default(DivideKernel)),
            "%" => Kernels.OfFloats((a, b) => a % b),
            _ => null,
        };
        return kernel is null ? null : new Call(symbol, [left.To(type), right.To(type)], type, kernel);
    }

    private static Call OfIntegers(string symbol, Expr left, Expr right, SqlType type)
    {
        bool hasUnsigned = left.Type == SqlType.UInt64 || right.Type == SqlType.UInt64;
        return new Call(symbol, [left, right], type, Kernels.OfBits(type, hasUnsigned ? Wide(symbol[0], left.Type, right.Type, type) : Signed(symbol[0])));
    }

    private static Func<long, long, long> Signed(char symbol) => symbol switch
    {
        '+' => (a, b) => checked(a + b),
        '-' => (a, b) => checked(a - b),
        '*' => (a, b) => checked(a * b),
        '/' => (a, b) => b == -1 ? checked(-a) : a / b,
        '%' => (a, b) => b == -1 ? 0 : a % b,
        '&' => (a, b) => a & b,
        '|' => (a, b) => a | b,
        '<' => (a, b) => a << (int)b,
        _ => (a, b) => a >> (int)b,
    };

    private static Func<long, long, long> Wide(char symbol, SqlType left, SqlType right, SqlType type) => (leftBits, rightBits) =>
    {
        Int128 a = Widen(leftBits, left);
        Int128 b = Widen(rightBits, right);
        Int128 result = symbol switch
        {
            '+' => a + b,
            '-' => a - b,
            '*' => checked(a * b),
            '/' => a / b,
            '%' => a % b,
            '&' => a & b,
            '|' => a | b,
            '<' => a << (int)(b & 63),
            _ => a >> (int)(b & 63),
        };
        if (type.Kind == SqlKind.UInt64 && symbol == '-' && result < 0)
        {
            throw new StatementException($"overflow: {a} - {b} is negative, but both are unsigned: cast one to bigint");
        }

        return type.Kind == SqlKind.UInt64 ? (long)checked((ulong)result) : checked((long)result);
    };

    private static Expr? OfTimes(string symbol, Expr left, Expr right) => (left.Type.Kind, symbol, right.Type.Kind) switch
    {
        (SqlKind.Duration, "+", SqlKind.Timestamp or SqlKind.Date or SqlKind.Text) or (SqlKind.Int64 or SqlKind.Float64, "*", SqlKind.Duration) =>
            OfTimes(symbol, right, left),
        (SqlKind.Text or SqlKind.Null, "+" or "-", SqlKind.Duration) when left is Constant => Shift(symbol, left.To(SqlType.Timestamp), right),
        (SqlKind.Timestamp, "+" or "-", SqlKind.Duration or SqlKind.Null) => Shift(symbol, left, right),
        (SqlKind.Date, "+" or "-", SqlKind.Duration) => Shift(symbol, left.To(SqlType.Timestamp), WholeDays(right)).To(SqlType.Date),
        (SqlKind.Timestamp or SqlKind.Date, "-", SqlKind.Timestamp or SqlKind.Date or SqlKind.Text) or (SqlKind.Text, "-", SqlKind.Timestamp) =>
            Difference(left, right),
        (SqlKind.Duration, "+" or "-", SqlKind.Duration) => left is Constant { Interval: { } a } && right is Constant { Interval: { } b }
            ? Constant.Of(a.Plus(b.Times(symbol == "-" ? -1 : 1)))
            : OfIntegers(symbol, left.To(SqlType.Duration), right.To(SqlType.Duration), SqlType.Duration),
        (SqlKind.Duration, "*", SqlKind.Int64) when left is Constant { Interval: { } interval } && right is Constant { Value.IsNull: false } factor =>
            Constant.Of(interval.Times(factor.Value.AsInt64())),
        (SqlKind.Duration, "*" or "/", SqlKind.Int64) => OfIntegers(symbol, left.To(SqlType.Duration), right, SqlType.Duration),
        (SqlKind.Duration, "*" or "/", SqlKind.Float64) => Bind(symbol, left.To(SqlType.Float64), right).To(SqlType.Duration),
        _ => null,
    };

    private static Expr WholeDays(Expr length) => length is Constant { Interval: { } interval }
        ? Constant.Of(interval with { Ns = interval.Ns - (interval.Ns % WallClock.DayNs) })
        : throw new StatementException("only a constant interval can be added to a date: cast the date to a timestamp");

    private static Call Difference(Expr left, Expr right)
    {
        SqlType type = Coercions.CommonTime([left, right]);
        return OfIntegers("-", left.To(type), right.To(type), SqlType.Duration);
    }

    private static Call Shift(string symbol, Expr time, Expr length)
    {
        if (length is not Constant { Interval: { } interval } || (interval.Months == 0 && time.Type.Zone is null))
        {
            return OfIntegers(symbol, time, length, time.Type);
        }

        interval = interval.Times(symbol == "-" ? -1 : 1);
        return new Call($"add_{interval.Months}mo_{interval.Days}d_{interval.Ns}ns", [time], time.Type,
            Kernels.OfBits(time.Type, (timeNs, _) => interval.AddTo(timeNs, time.Type.Zone)));
    }

    private readonly struct DivideKernel : IKernel
    {
        public Vector<long> Apply(Vector<long> left, Vector<long> right) => (left.As<long, double>() / right.As<long, double>()).As<double, long>();
    }
}
