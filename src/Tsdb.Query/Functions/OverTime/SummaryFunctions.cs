using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Functions that aggregate all samples of a window, such as <c>avg_over_time</c>.</summary>
internal static class SummaryFunctions
{
    public static Function[] All { get; } =
    [
        new SeriesFunction
        {
            Name = "count_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.Count,
            Kernel = static _ => new CountFunction(),
            Histograms = static _ => new CountedHistograms(isPresence: false),
        },
        new SeriesFunction
        {
            Name = "present_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.Present,
            Kernel = static _ => new WindowFunction<PresentOverTimeKernel>(WindowNeeds.Ends),
            Histograms = static _ => new CountedHistograms(isPresence: true),
        },
        new SeriesFunction
        {
            Name = "sum_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.Sum,
            Kernel = static _ => new SumFunction<SumOverTimeKernel>(isMean: false),
            Histograms = static call => new SummedHistograms(call.Context.Annotations, call.PositionOf(0), isMean: false),
        },
        new SeriesFunction
        {
            Name = "avg_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.Average,
            Kernel = static _ => new SumFunction<AvgOverTimeKernel>(isMean: true),
            Histograms = static call => new SummedHistograms(call.Context.Annotations, call.PositionOf(0), isMean: true),
        },
        new SeriesFunction
        {
            Name = "stddev_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new VarianceFunction(isDeviation: true),
        },
        new SeriesFunction
        {
            Name = "stdvar_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new VarianceFunction(isDeviation: false),
        },
        new SeriesFunction
        {
            Name = "quantile_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Scalar, ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static call => new QuantileOverTimeFunction(call.Context, call.PositionOf(0)),
        },
        new SeriesFunction
        {
            Name = "mad_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = true,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new MadOverTimeFunction(),
        },
    ];
}
