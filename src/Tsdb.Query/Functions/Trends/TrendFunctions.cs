using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Trends;

/// <summary><c>deriv</c> and related trend functions.</summary>
internal static class TrendFunctions
{
    public static Function[] All { get; } =
    [
        new SeriesFunction
        {
            Name = "deriv",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new SlidingFunction<DerivKernel, TrendSummary>(),
        },
        new SeriesFunction
        {
            Name = "predict_linear",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix, ValueKind.Scalar),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = true,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new SlidingFunction<PredictLinearKernel, TrendSummary>(),
        },
        new SeriesFunction
        {
            Name = "double_exponential_smoothing",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix, ValueKind.Scalar, ValueKind.Scalar),
            IsExperimental = true,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new SmoothingFunction(),
        },
    ];
}
