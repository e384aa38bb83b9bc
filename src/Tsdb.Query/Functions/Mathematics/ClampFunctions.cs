using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Mathematics;

/// <summary>Functions that clamp values to bounds.</summary>
internal static class ClampFunctions
{
    public static Function[] All { get; } =
    [
        MathFunctions.Of(
            "clamp",
            ArgumentKinds.Of(ValueKind.Vector, ValueKind.Scalar, ValueKind.Scalar),
            static call => new ClampOperator(call.Context, call.Vector(0), min: call.Values(1), max: call.Values(2))),
        MathFunctions.Of(
            "clamp_min",
            ArgumentKinds.Of(ValueKind.Vector, ValueKind.Scalar),
            static call => new ClampOperator(call.Context, call.Vector(0), min: call.Values(1), max: null)),
        MathFunctions.Of(
            "clamp_max",
            ArgumentKinds.Of(ValueKind.Vector, ValueKind.Scalar),
            static call => new ClampOperator(call.Context, call.Vector(0), min: null, max: call.Values(1))),
    ];
}
