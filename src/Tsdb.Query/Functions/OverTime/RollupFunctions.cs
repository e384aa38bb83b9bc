using Tsdb.Model.Rollups;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The rollup implementations of the <c>*_over_time</c> functions.</summary>
internal static class RollupFunctions
{
    /// <summary><c>count_over_time</c>.</summary>
    public static RollupFunction Count { get; } = Sliding<RollupCountKernel, double>(default, RollupColumn.Count);

    /// <summary><c>sum_over_time</c>.</summary>
    public static RollupFunction Sum { get; } = Sliding<RollupSumKernel, RollupSum>(new(IsMean: false), RollupColumn.Sum, RollupColumn.SumRest);

    /// <summary><c>avg_over_time</c>.</summary>
    public static RollupFunction Average { get; } =
        Sliding<RollupSumKernel, RollupSum>(new(IsMean: true), RollupColumn.Count, RollupColumn.Sum, RollupColumn.SumRest);

    /// <summary><c>min_over_time</c>.</summary>
    public static RollupFunction Min { get; } = Sliding<RollupExtremeKernel<Smallest>, double>(default, RollupColumn.Min);

    /// <summary><c>max_over_time</c>.</summary>
    public static RollupFunction Max { get; } = Sliding<RollupExtremeKernel<Largest>, double>(default, RollupColumn.Max);

    /// <summary><c>ts_of_min_over_time</c>.</summary>
    public static RollupFunction TimeOfMin { get; } =
        Sliding<RollupExtremeTimeKernel<Smallest>, ExtremeTimeSummary<Smallest>>(default, RollupColumn.Min, RollupColumn.MinAt);

    /// <summary><c>ts_of_max_over_time</c>.</summary>
    public static RollupFunction TimeOfMax { get; } =
        Sliding<RollupExtremeTimeKernel<Largest>, ExtremeTimeSummary<Largest>>(default, RollupColumn.Max, RollupColumn.MaxAt);

    /// <summary><c>present_over_time</c>.</summary>
    public static RollupFunction Present { get; } = AtEdge(RollupColumn.Count, static (in _) => 1);

    /// <summary><c>first_over_time</c>.</summary>
    public static RollupFunction First { get; } = AtEdge(RollupColumn.First, static (in window) => window.Rollups[0][RollupColumn.First]);

    /// <summary><c>last_over_time</c>.</summary>
    public static RollupFunction Last { get; } = AtEdge(RollupColumn.Last, static (in window) => window.Rollups[^1][RollupColumn.Last]);

    /// <summary><c>ts_of_first_over_time</c>.</summary>
    public static RollupFunction TimeOfFirst { get; } =
        AtEdge(RollupColumn.FirstAt, static (in window) => SampleTime.ToSeconds(window.Rollups[0].TimeNs(RollupColumn.FirstAt)));

    /// <summary><c>ts_of_last_over_time</c>.</summary>
    public static RollupFunction TimeOfLast { get; } =
        AtEdge(RollupColumn.LastAt, static (in window) => SampleTime.ToSeconds(window.Rollups[^1].TimeNs(RollupColumn.LastAt)));

    private static RollupFunction Sliding<TKernel, TSummary>(TKernel kernel, params ReadOnlySpan<RollupColumn> columns)
        where TKernel : struct, IRollupKernel<TSummary>
        where TSummary : unmanaged =>
        new(new RollupColumns(columns), () => new SlidingRollupEvaluator<TKernel, TSummary>(kernel));

    private static RollupFunction AtEdge(RollupColumn column, RollupEdgeEvaluator.Function function) =>
        new(new RollupColumns(column), () => new RollupEdgeEvaluator(function));
}
