using Tsdb.InfluxQL.Analysis;

namespace Tsdb.InfluxQL.Windows;

internal static class Reducers
{
    public static Reducer Create(CallPlan call, ReducerSetup setup) => call.Reduction! switch
    {
        { Name: "count" } => new CountReducer(setup),
        { Name: "sum" } => new SumReducer(setup),
        { Name: "mean" } => new MeanReducer(setup),
        { Name: "stddev" } => new DeviationReducer(setup),
        { Name: "spread" } => new SpreadReducer(setup),
        { Name: "median" } => new MedianReducer(setup),
        { Name: "percentile" } step => new PercentileReducer(setup, step.Percent),
        { Name: "min" or "max" } step => new ExtremeReducer(setup, step.Name == "max" ? 1 : -1),
        { Name: "first" or "last" } step => new EdgeReducer(setup, isLast: step.Name == "last"),
        { Name: "top" or "bottom" } step => call.Tags.Count == 0
            ? new RankingReducer(setup, step.Name == "top" ? 1 : -1, step.Size)
            : new TagRankingReducer(setup, step.Name == "top" ? 1 : -1, step.Size, [.. call.Tags.Select(tag => tag.Name)]),
        var step => new FrequencyReducer(setup, step.Name),
    };
}
