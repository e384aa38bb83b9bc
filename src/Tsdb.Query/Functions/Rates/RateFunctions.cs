using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Rates;

/// <summary><c>rate</c> and related functions.</summary>
internal static class RateFunctions
{
    public static Function[] All { get; } =
    [
        new SeriesFunction
        {
            Name = "rate",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [RangeEdges.Anchored, RangeEdges.Smoothed],
            ExpectsCounters = true,
            Rollup = RollupRates.Rate,
            Kernel = static call => Rate(call, isCounter: true, isPerSecond: true),
            Histograms = static call => OfHistograms(call, isCounter: true, isPerSecond: true),
        },
        new SeriesFunction
        {
            Name = "increase",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [RangeEdges.Anchored, RangeEdges.Smoothed],
            ExpectsCounters = true,
            Rollup = RollupRates.Increase,
            Kernel = static call => Rate(call, isCounter: true, isPerSecond: false),
            Histograms = static call => OfHistograms(call, isCounter: true, isPerSecond: false),
        },
        new SeriesFunction
        {
            Name = "delta",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [RangeEdges.Anchored, RangeEdges.Smoothed],
            ExpectsCounters = false,
            Rollup = RollupRates.Delta,
            Kernel = static call => Rate(call, isCounter: false, isPerSecond: false),
            Histograms = static call => OfHistograms(call, isCounter: false, isPerSecond: false),
        },
        new SeriesFunction
        {
            Name = "irate",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new WindowFunction<IrateKernel>(),
            Histograms = static call => new HistogramInstantRate(call.Context.Annotations, call.PositionOf(0), isRate: true),
        },
        new SeriesFunction
        {
            Name = "idelta",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new WindowFunction<IdeltaKernel>(),
            Histograms = static call => new HistogramInstantRate(call.Context.Annotations, call.PositionOf(0), isRate: false),
        },
        new SeriesFunction
        {
            Name = "changes",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [RangeEdges.Anchored],
            ExpectsCounters = false,
            Rollup = null,
            Kernel = static _ => new EventCountFunction<ValueChange>(),
            Histograms = static _ => new MixedEventCounts<ValueChange>(static (samples, index) => samples[index] != samples[index - 1]),
        },
        new SeriesFunction
        {
            Name = "resets",
            Arguments = ArgumentKinds.Of(ValueKind.Matrix),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            Modifiers = [RangeEdges.Anchored],
            ExpectsCounters = false,
            Rollup = RollupRates.Resets,
            Kernel = static _ => new EventCountFunction<CounterReset>(),
            Histograms = static _ => new MixedEventCounts<CounterReset>(HistogramRestarts.IsBefore),
        },
    ];

    private static RangeFunction Rate(PlannedCall call, bool isCounter, bool isPerSecond) =>
        call.EdgesOf(0) != RangeEdges.Plain ? new ExtendedRateFunction(isCounter, isPerSecond) : new RateFunction(isCounter, isPerSecond);

    private static HistogramRangeFunction OfHistograms(PlannedCall call, bool isCounter, bool isPerSecond) =>
        call.EdgesOf(0) != RangeEdges.Plain
            ? new ExtendedHistogramRate(call.Context.Annotations, call.PositionOf(0), isCounter, isPerSecond)
            : new HistogramRate(call.Context, call.PositionOf(0), isCounter, isPerSecond);
}
