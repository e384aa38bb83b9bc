using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Functions that select one sample of a window for its value or time, such as <c>max_over_time</c>.</summary>
internal static class PickingFunctions
{
    public static Function[] All { get; } =
    [
        new SeriesFunction
        {
            Name = "min_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.Min,
            Kernel = static _ => new ExtremeFunction<Smallest>(),
        },
        new SeriesFunction
        {
            Name = "max_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.Max,
            Kernel = static _ => new ExtremeFunction<Largest>(),
        },
        new SeriesFunction
        {
            Name = "first_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Kept,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.First,
            Kernel = static _ => new WindowFunction<FirstOverTimeKernel>(WindowNeeds.Ends),
            Histograms = static _ => new PickedHistograms(isLast: false, returnsTime: false),
        },
        new SeriesFunction
        {
            Name = "last_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Kept,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.Last,
            Kernel = static _ => new WindowFunction<LastOverTimeKernel>(WindowNeeds.Ends),
            Histograms = static _ => new PickedHistograms(isLast: true, returnsTime: false),
        },
        new SeriesFunction
        {
            // MetricsQL's implicit last_over_time; vmalert uses it to restore alert state.
            Name = "default_rollup",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Kept,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.Last,
            Kernel = static _ => new WindowFunction<LastOverTimeKernel>(WindowNeeds.Ends),
            Histograms = static _ => new PickedHistograms(isLast: true, returnsTime: false),
        },
        new SeriesFunction
        {
            Name = "ts_of_min_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = true,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.TimeOfMin,
            Kernel = static _ => new SlidingFunction<TimestampOfExtremeKernel<Smallest>, ExtremeTimeSummary<Smallest>>(),
        },
        new SeriesFunction
        {
            Name = "ts_of_max_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = true,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.TimeOfMax,
            Kernel = static _ => new SlidingFunction<TimestampOfExtremeKernel<Largest>, ExtremeTimeSummary<Largest>>(),
        },
        new SeriesFunction
        {
            Name = "ts_of_first_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = true,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.TimeOfFirst,
            Kernel = static _ => new WindowFunction<TimestampOfFirstKernel>(),
            Histograms = static _ => new PickedHistograms(isLast: false, returnsTime: true),
        },
        new SeriesFunction
        {
            Name = "ts_of_last_over_time",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = true,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = RollupFunctions.TimeOfLast,
            Kernel = static _ => new WindowFunction<TimestampOfLastKernel>(),
            Histograms = static _ => new PickedHistograms(isLast: true, returnsTime: true),
        },
    ];
}
