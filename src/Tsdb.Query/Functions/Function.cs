using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions;

/// <summary>The definition of a PromQL function. All members are required, so the compiler catches omissions.</summary>
/// <remarks>
/// There are three kinds: <see cref="SeriesFunction"/> processes the samples of one series at a time, like <c>rate</c>; <see cref="VectorFunction"/> is any
/// other function that returns an instant vector; <see cref="ScalarFunction"/> returns one number per step.
/// </remarks>
internal abstract class Function
{
    public required string Name { get; init; }

    public required ArgumentKinds Arguments { get; init; }

    /// <summary>True if Prometheus marks it experimental, so it can be disabled.</summary>
    public required bool IsExperimental { get; init; }

    /// <summary>How it treats metric names.</summary>
    public required MetricNameUse MetricName { get; init; }

    /// <summary>
    /// True if the result depends on the step time or sample timestamps even when <c>@</c> pins the arguments. Other functions with pinned arguments are
    /// evaluated once for all steps.
    /// </summary>
    public required bool DependsOnTime { get; init; }

    public abstract ValueKind Returns { get; }

    public FunctionSignature Signature => field ??= new FunctionSignature(Name, Arguments.Kinds, Arguments.MinCount, Arguments.MaxCount, Returns)
    {
        IsExperimental = IsExperimental,
    };
}
