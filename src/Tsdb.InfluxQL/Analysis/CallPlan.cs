using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Time;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Analysis;

/// <summary>One function of a call, with its constant argument.</summary>
/// <param name="Name">The function. <see cref="CallPlan.CountDistinct"/> stands for <c>count(distinct())</c>.</param>
/// <param name="Size">A unit in nanoseconds, or a number of points.</param>
/// <param name="Percent">The percentile.</param>
internal sealed record CallStep(string Name, long Size = 0, double Percent = 0);

/// <summary>A validated call: a variable, then at most one aggregate or selector, then any transformations.</summary>
/// <param name="Input">The variable.</param>
/// <param name="Reduction">The aggregate or selector.</param>
/// <param name="ReducedType">The type before the transformations.</param>
/// <param name="Transformations">The transformations, innermost first.</param>
/// <param name="Type">The type of the result.</param>
internal sealed record CallPlan(Variable Input, CallStep? Reduction, FieldType ReducedType, IReadOnlyList<CallStep> Transformations, FieldType Type)
{
    public const string CountDistinct = "count(distinct)";

    /// <summary>The tags of <c>top</c> and <c>bottom</c>.</summary>
    public IReadOnlyList<Variable> Tags { get; private init; } = [];

    /// <summary>True if the results are points of the input.</summary>
    public bool IsSelector { get; private init; }

    /// <summary>True for <c>top</c> and <c>bottom</c>.</summary>
    public bool IsRanking => Reduction?.Name is "top" or "bottom";

    /// <summary>True if <c>fill()</c> adds the empty windows.</summary>
    public bool IsFilled => Reduction?.Name is not (null or "top" or "bottom" or "distinct" or "integral");

    /// <param name="call">The call, with resolved variables.</param>
    /// <param name="windows">The statement's windows, if any.</param>
    /// <param name="areInherited">True if the windows are those of an outer statement.</param>
    public static CallPlan Of(FunctionCall call, Windowing? windows, bool areInherited)
    {
        Function function = Functions.Of(call);
        CallStep step = StepOf(call, windows);
        if (function.Kind == FunctionKind.Transformation)
        {
            CallPlan inner = call.Arguments[0] switch
            {
                FunctionCall when windows is null => throw new StatementException($"{call.Name}() of an aggregate requires GROUP BY time"),
                FunctionCall nested when MathFunction.Find(nested.Name) is null => Of(nested, windows, areInherited),
                Variable raw when windows is null || areInherited => new CallPlan(raw, null, raw.Type, [], raw.Type),
                _ => throw new StatementException($"{call.Name}() takes {(windows is null ? "a field" : "an aggregate, because of GROUP BY time")}"),
            };
            return inner with { Transformations = [.. inner.Transformations, step], Type = ResultType(call, function, inner.Type), IsSelector = false };
        }

        if (call is { Name: "count", Arguments: [FunctionCall { Name: "distinct" } distinct] })
        {
            return Of(distinct, windows, areInherited) with { Reduction = new CallStep(CountDistinct), ReducedType = function.Result, Type = function.Result };
        }

        Variable input = call.Arguments[0] as Variable ?? throw new StatementException($"{call.Name}() takes a field: use a subquery for an expression");
        FieldType type = ResultType(call, function, input.Type);
        return new CallPlan(input, step, type, [], type)
        {
            IsSelector = function.Kind == FunctionKind.Selector,
            Tags = [.. call.Arguments.Skip(1).SkipLast(1)
                .Select(tag => tag as Variable ?? throw new StatementException($"{call.Name}() takes tags before its limit"))],
        };
    }

    /// <summary>Returns the range to read. A transformation needs the window before the first one that it returns.</summary>
    public TimeRange Extend(TimeRange range, Windowing? windows, bool isDescending) => windows is null
        ? range
        : Transformations.Where(step => step.Name != "cumulative_sum").Aggregate(range, (extended, _) => windows.Extend(extended, isDescending));

    private static FieldType ResultType(FunctionCall call, Function function, FieldType input) =>
        !function.Takes(input) ? throw new StatementException($"{call.Name}() cannot be applied to a {input.Keyword}")
        : function.Result == FieldType.None ? input : function.Result;

    private static CallStep StepOf(FunctionCall call, Windowing? windows) => call.Name switch
    {
        "percentile" => call.Arguments[1] is Literal { Value: { IsNumber: true } percent }
            ? new CallStep(call.Name, Percent: percent.AsDouble())
            : throw new StatementException("percentile() takes a number as its second argument"),
        "top" or "bottom" => new CallStep(call.Name, CountOf(call, min: 1)),
        "moving_average" => new CallStep(call.Name, CountOf(call, min: 2)),
        "derivative" or "non_negative_derivative" => new CallStep(call.Name, UnitOf(call, windows?.Length.Nanoseconds ?? Timestamps.NsPerSecond)),
        "integral" => new CallStep(call.Name, UnitOf(call, Timestamps.NsPerSecond)),
        "elapsed" => new CallStep(call.Name, UnitOf(call, 1)),
        _ => new CallStep(call.Name),
    };

    private static int CountOf(FunctionCall call, int min) =>
        call.Arguments[^1] is Literal { Value: { Type: FieldType.Signed64 } count } && count.AsInt64() >= min
            ? int.CreateSaturating(count.AsInt64())
            : throw new StatementException($"{call.Name}() takes an integer of at least {min} as its last argument");

    private static long UnitOf(FunctionCall call, long defaultNs) => call.Arguments switch
    {
        [_] => defaultNs > 0 ? defaultNs : throw new StatementException($"{call.Name}() needs a unit, such as 1d, because calendar windows differ in length"),
        [_, DurationLiteral { Nanoseconds: > 0 } unit] => unit.Nanoseconds,
        _ => throw new StatementException($"{call.Name}() takes a positive duration as its second argument"),
    };
}
