using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>Functions of numbers. Only <c>abs</c> and <c>power</c> keep integers.</summary>
internal static class MathFunctions
{
    public static readonly ScalarFunction[] All =
    [
        new("abs", 1, 1, Abs),
        new("power pow", 2, 2, call => call[0].Type.IsInteger && call[1].Type.IsInteger
            ? call.Apply(SqlType.Int64, Kernels.OfBits(SqlType.Int64, Power), SqlType.Int64)
            : Floats(call, Math.Pow)),
        new("round", 1, 2, call => ToDigits(call, x => Math.Round(x, MidpointRounding.AwayFromZero))),
        new("trunc", 1, 2, call => ToDigits(call, Math.Truncate)),
        new("log", 1, 2, call => Floats(call, call.Count == 1 ? (x, _) => Math.Log10(x) : (radix, x) => Math.Log(x) / Math.Log(radix))),
        new("atan2", 2, 2, call => Floats(call, Math.Atan2)),
        new("nanvl", 2, 2, call => Floats(call, (x, other) => double.IsNaN(x) ? other : x)),
        new("isnan", 1, 1, call => Test(call, double.IsNaN)),
        new("iszero", 1, 1, call => Test(call, x => x == 0)),
        new("pi", 0, 0, _ => Constant.Of(FieldValue.From(Math.PI))),
        Of("signum sign", x => double.IsNaN(x) ? x : Math.Sign(x)),
        Of("floor", Math.Floor), Of("ceil", Math.Ceiling), Of("sqrt", Math.Sqrt), Of("cbrt", Math.Cbrt),
        Of("exp", Math.Exp), Of("ln", Math.Log), Of("log2", Math.Log2), Of("log10", Math.Log10),
        Of("sin", Math.Sin), Of("cos", Math.Cos), Of("tan", Math.Tan), Of("cot", x => 1 / Math.Tan(x)),
        Of("asin", Math.Asin), Of("acos", Math.Acos), Of("atan", Math.Atan),
        Of("sinh", Math.Sinh), Of("cosh", Math.Cosh), Of("tanh", Math.Tanh),
        Of("asinh", Math.Asinh), Of("acosh", Math.Acosh), Of("atanh", Math.Atanh),
        Of("degrees", x => x * (180 / Math.PI)), Of("radians", x => x * (Math.PI / 180)),
    ];

    private static ScalarFunction Of(string names, Func<double, double> function) => new(names, 1, 1, call => Floats(call, (x, _) => function(x)));

    private static Call Floats(Invocation call, Func<double, double, double> function) =>
        call.Apply(SqlType.Float64, Kernels.OfFloats(function), SqlType.Float64);

    private static Call Test(Invocation call, Func<double, bool> test) =>
        call.Apply(SqlType.Boolean, Kernels.OfBits(SqlType.Boolean, (bits, _) => test(BitConverter.Int64BitsToDouble(bits)) ? 1 : 0), SqlType.Float64);

    private static Expr Abs(Invocation call) => call[0].Type.Kind switch
    {
        SqlKind.UInt64 => call[0],
        SqlKind.Int64 => call.Apply(SqlType.Int64, Kernels.OfBits(SqlType.Int64, (x, _) => Math.Abs(x)), SqlType.Int64),
        _ => Floats(call, (x, _) => Math.Abs(x)),
    };

    private static Call ToDigits(Invocation call, Func<double, double> round)
    {
        if (call.Count == 1)
        {
            return Floats(call, (x, _) => round(x));
        }

        // As an argument, a constant scale is computed once.
        Call scales = Floats(call with { Name = "exp10", Arguments = [call.As(1, SqlType.Int64)] }, (digits, _) => Math.Pow(10, digits));
        return Floats(call with { Arguments = [call[0], scales] }, (x, scale) => double.IsFinite(x * scale) ? round(x * scale) / scale : x);
    }

    private static long Power(long x, long exponent) => exponent switch
    {
        < 0 => throw new StatementException("a negative power of an integer needs a cast to double"),
        0 => 1,
        1 => x,
        _ => checked(Power(x * x, exponent / 2) * Power(x, exponent % 2)),
    };
}
