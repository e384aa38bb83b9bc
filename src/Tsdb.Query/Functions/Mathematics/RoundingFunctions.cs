using Tsdb.Query.Operators;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Mathematics;

/// <summary>Sign and rounding functions.</summary>
internal static class RoundingFunctions
{
    public static Function[] All { get; } =
    [
        MathFunctions.Of("abs", MathFunctions.Apply<Abs>),
        MathFunctions.Of("ceil", MathFunctions.Apply<Ceil>),
        MathFunctions.Of("floor", MathFunctions.Apply<Floor>),
        MathFunctions.Of("sgn", MathFunctions.Apply<Sgn>),
        MathFunctions.Of("round", ArgumentKinds.Between(1, 2, ValueKind.Vector, ValueKind.Scalar), Round),
    ];

    private static RoundOperator Round(PlannedCall call)
    {
        ScalarValues toNearest = call.Count > 1 ? call.Values(1) : new ScalarValues(call.Context, new ConstantScalar(call.Grid, 1));
        return new RoundOperator(call.Context, call.Vector(0), toNearest);
    }

    /// <summary><c>abs</c>.</summary>
    public readonly struct Abs : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Abs(value);
    }

    /// <summary><c>ceil</c>.</summary>
    public readonly struct Ceil : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Ceiling(value);
    }

    /// <summary><c>floor</c>.</summary>
    public readonly struct Floor : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Floor(value);
    }

    /// <summary><c>sgn</c>: 1, -1, or the value itself when it is 0 or NaN.</summary>
    public readonly struct Sgn : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => value < 0 ? -1 : value > 0 ? 1 : value;
    }
}
