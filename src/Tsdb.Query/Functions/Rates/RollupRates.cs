using Tsdb.Model.Rollups;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Rates;

/// <summary><c>rate</c>, <c>increase</c>, <c>delta</c> and <c>resets</c> of rollups.</summary>
internal static class RollupRates
{
    private static readonly RollupColumns Edges =
        new(RollupColumn.Count, RollupColumn.First, RollupColumn.FirstAt, RollupColumn.Last, RollupColumn.LastAt);

    private static readonly RollupColumns Counter = new(
        RollupColumn.Count, RollupColumn.First, RollupColumn.FirstAt, RollupColumn.Last, RollupColumn.LastAt, RollupColumn.Resets, RollupColumn.BeforeResets);

    /// <summary><c>rate</c>.</summary>
    public static RollupFunction Rate { get; } = Of(Counter, new RollupRateKernel(IsCounter: true, IsPerSecond: true));

    /// <summary><c>increase</c>.</summary>
    public static RollupFunction Increase { get; } = Of(Counter, new RollupRateKernel(IsCounter: true, IsPerSecond: false));

    /// <summary><c>delta</c>.</summary>
    public static RollupFunction Delta { get; } = Of(Edges, new RollupRateKernel(IsCounter: false, IsPerSecond: false));

    /// <summary><c>resets</c>.</summary>
    public static RollupFunction Resets { get; } = Of(new(RollupColumn.First, RollupColumn.Last, RollupColumn.Resets), default(RollupResetsKernel));

    private static RollupFunction Of<TKernel>(RollupColumns columns, TKernel kernel)
        where TKernel : struct, IRollupKernel<RollupChange> =>
        new(columns, () => new SlidingRollupEvaluator<TKernel, RollupChange>(kernel));
}
