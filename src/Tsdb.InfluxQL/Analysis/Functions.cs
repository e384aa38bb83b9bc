using System.Collections.Frozen;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Analysis;

internal enum FunctionKind
{
    /// <summary>Computes a value per window.</summary>
    Aggregate,

    /// <summary>Picks points, so other columns of their rows can be selected too.</summary>
    Selector,

    /// <summary>Computes a value per point from it and its predecessors.</summary>
    Transformation,
}

/// <summary>The types that a function accepts. Each includes those before it.</summary>
internal enum Accepted
{
    Numbers,
    Booleans,
    Strings,
}

/// <summary>A function over several points.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Accepts">The types of the first argument.</param>
/// <param name="Result">The type of the result; none if it is that of the first argument.</param>
/// <param name="MinArguments">The minimum number of arguments.</param>
/// <param name="MaxArguments">The maximum number of arguments.</param>
internal sealed record Function(FunctionKind Kind, Accepted Accepts, FieldType Result = FieldType.None, int MinArguments = 1, int MaxArguments = 1)
{
    public bool Takes(FieldType type) =>
        Accepts >= type switch { FieldType.Text => Accepted.Strings, FieldType.Bool => Accepted.Booleans, _ => Accepted.Numbers };
}

/// <summary>The functions over several points. See also <see cref="MathFunction"/>.</summary>
internal static class Functions
{
    private static readonly FrozenDictionary<string, Function> All = new Dictionary<string, Function>
    {
        ["count"] = new(FunctionKind.Aggregate, Accepted.Strings, FieldType.Signed64),
        ["distinct"] = new(FunctionKind.Aggregate, Accepted.Strings),
        ["integral"] = new(FunctionKind.Aggregate, Accepted.Numbers, FieldType.Float64, MaxArguments: 2),
        ["mean"] = new(FunctionKind.Aggregate, Accepted.Numbers, FieldType.Float64),
        ["median"] = new(FunctionKind.Aggregate, Accepted.Numbers, FieldType.Float64),
        ["mode"] = new(FunctionKind.Aggregate, Accepted.Strings),
        ["spread"] = new(FunctionKind.Aggregate, Accepted.Numbers),
        ["stddev"] = new(FunctionKind.Aggregate, Accepted.Numbers, FieldType.Float64),
        ["sum"] = new(FunctionKind.Aggregate, Accepted.Numbers),
        ["first"] = new(FunctionKind.Selector, Accepted.Strings),
        ["last"] = new(FunctionKind.Selector, Accepted.Strings),
        ["min"] = new(FunctionKind.Selector, Accepted.Booleans),
        ["max"] = new(FunctionKind.Selector, Accepted.Booleans),
        ["percentile"] = new(FunctionKind.Selector, Accepted.Numbers, MinArguments: 2, MaxArguments: 2),
        ["top"] = new(FunctionKind.Selector, Accepted.Numbers, MinArguments: 2, MaxArguments: int.MaxValue),
        ["bottom"] = new(FunctionKind.Selector, Accepted.Numbers, MinArguments: 2, MaxArguments: int.MaxValue),
        ["cumulative_sum"] = new(FunctionKind.Transformation, Accepted.Numbers),
        ["derivative"] = new(FunctionKind.Transformation, Accepted.Numbers, FieldType.Float64, MaxArguments: 2),
        ["non_negative_derivative"] = new(FunctionKind.Transformation, Accepted.Numbers, FieldType.Float64, MaxArguments: 2),
        ["difference"] = new(FunctionKind.Transformation, Accepted.Numbers),
        ["non_negative_difference"] = new(FunctionKind.Transformation, Accepted.Numbers),
        ["elapsed"] = new(FunctionKind.Transformation, Accepted.Strings, FieldType.Signed64, MaxArguments: 2),
        ["moving_average"] = new(FunctionKind.Transformation, Accepted.Numbers, FieldType.Float64, MinArguments: 2, MaxArguments: 2),
    }.ToFrozenDictionary();

    /// <summary>Returns the function of a call whose number of arguments is valid.</summary>
    public static Function Of(FunctionCall call)
    {
        Function function = All.GetValueOrDefault(call.Name) ?? throw new StatementException(
            AlternativeTo(call.Name) is { } alternative ? $"{call.Name}() is not supported: use {alternative}" : $"undefined function {call.Name}()");
        CheckArgumentCount(call, function.MinArguments, function.MaxArguments);
        return function;
    }

    public static void CheckArgumentCount(FunctionCall call, int min, int max)
    {
        if (call.Arguments.Count < min || call.Arguments.Count > max)
        {
            string expected = min == max ? $"{min}" : max == int.MaxValue ? $"at least {min}" : $"{min} or {max}";
            throw new StatementException($"invalid number of arguments for {call.Name}(): expected {expected}, got {call.Arguments.Count}");
        }
    }

    private static string? AlternativeTo(string name) => name switch
    {
        "holt_winters" or "holt_winters_with_fit" => "predict_linear() or double_exponential_smoothing() in PromQL",
        "sample" => "first() with GROUP BY time",
        "count_hll" or "merge_hll" or "sum_hll" => "count(distinct())",
        "exponential_moving_average" or "double_exponential_moving_average" or "triple_exponential_moving_average" or "triple_exponential_derivative"
            or "relative_strength_index" or "chande_momentum_oscillator" or "kaufmans_efficiency_ratio" or "kaufmans_adaptive_moving_average" =>
            "moving_average(), or double_exponential_smoothing() in PromQL",
        _ => null,
    };
}
