using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Aggregations;

/// <summary>All aggregations of PromQL.</summary>
internal static class AggregationTable
{
    private static readonly Aggregation[] ByOperator = [.. ((Aggregation[])
    [
        Grouping(AggregateOperator.Sum, HistogramUse.Summed, static aggregate => new SumAccumulator(aggregate.Context.Columns, aggregate.Steps)),
        Grouping(AggregateOperator.Avg, HistogramUse.Averaged, static aggregate =>
            new AvgAccumulator(aggregate.Context.Columns, aggregate.Context.Budget, aggregate.Steps)),
        Grouping(AggregateOperator.Count, HistogramUse.Counted, static aggregate =>
            new CountAccumulator(aggregate.Context.Columns, aggregate.Steps, isGroup: false)),
        Grouping(AggregateOperator.Group, HistogramUse.Counted, static aggregate =>
            new CountAccumulator(aggregate.Context.Columns, aggregate.Steps, isGroup: true)),
        Grouping(AggregateOperator.Min, HistogramUse.Ignored, static aggregate =>
            new ExtremeAccumulator(aggregate.Context.Columns, aggregate.Steps, isMax: false)),
        Grouping(AggregateOperator.Max, HistogramUse.Ignored, static aggregate =>
            new ExtremeAccumulator(aggregate.Context.Columns, aggregate.Steps, isMax: true)),
        Grouping(AggregateOperator.StdDev, HistogramUse.Ignored, static aggregate =>
            new VarianceAccumulator(aggregate.Context.Columns, aggregate.Steps, isDeviation: true)),
        Grouping(AggregateOperator.StdVar, HistogramUse.Ignored, static aggregate =>
            new VarianceAccumulator(aggregate.Context.Columns, aggregate.Steps, isDeviation: false)),
        new()
        {
            Operator = AggregateOperator.Quantile,
            Parameter = ValueKind.Scalar,
            IsExperimental = false,
            Yield = AggregationYield.Groups,
            PushDown = PushDown.None,
            Plan = Quantile,
        },
        new()
        {
            Operator = AggregateOperator.TopK,
            Parameter = ValueKind.Scalar,
            IsExperimental = false,
            Yield = AggregationYield.InputSeries,
            PushDown = PushDown.Repeated,
            Plan = static aggregate => TopK(aggregate, keepsLargest: true),
        },
        new()
        {
            Operator = AggregateOperator.BottomK,
            Parameter = ValueKind.Scalar,
            IsExperimental = false,
            Yield = AggregationYield.InputSeries,
            PushDown = PushDown.Repeated,
            Plan = static aggregate => TopK(aggregate, keepsLargest: false),
        },
        new()
        {
            Operator = AggregateOperator.LimitK,
            Parameter = ValueKind.Scalar,
            IsExperimental = true,
            Yield = AggregationYield.InputSeries,
            PushDown = PushDown.Repeated,
            Plan = static aggregate => new LimitKOperator(aggregate.Context, aggregate.Input, aggregate.Grouping, aggregate.Parameter()),
        },
        new()
        {
            Operator = AggregateOperator.LimitRatio,
            Parameter = ValueKind.Scalar,
            IsExperimental = true,
            Yield = AggregationYield.InputSeries,
            PushDown = PushDown.Whole,
            Plan = static aggregate => new LimitRatioOperator(aggregate.Context, aggregate.Input, aggregate.Parameter(), aggregate.ParameterPosition),
        },
        new()
        {
            Operator = AggregateOperator.CountValues,
            Parameter = ValueKind.String,
            IsExperimental = false,
            Yield = AggregationYield.Values,
            PushDown = PushDown.State,
            Plan = static aggregate => new CountValuesOperator(aggregate.Context, aggregate.Input, aggregate.Grouping, aggregate.LabelName()),
        },
    ]).OrderBy(static aggregation => aggregation.Operator)];

    public static Aggregation Of(AggregateOperator op) => ByOperator[(int)op];

    /// <summary>True if the aggregation reduces all series to a single group.</summary>
    public static bool HasSingleGroup(Aggregate aggregate) =>
        !aggregate.Without && aggregate.Grouping.IsEmpty && Of(aggregate.Operator).Yield == AggregationYield.Groups;

    private static Aggregation Grouping(AggregateOperator op, HistogramUse histograms, Func<PlannedAggregate, MergeableAccumulator> newGroup) => new()
    {
        Operator = op,
        Parameter = null,
        IsExperimental = false,
        Yield = AggregationYield.Groups,
        PushDown = PushDown.State,
        Plan = aggregate => new GroupingOperator(
            aggregate.Context,
            histograms == HistogramUse.Ignored ? aggregate.FloatsAt(aggregate.InputPosition) : aggregate.Input,
            aggregate.Grouping,
            () => newGroup(aggregate),
            parameter: null,
            checkParameter: null)
        {
            Histograms = histograms,
            Lone = op switch
            {
                AggregateOperator.Sum or AggregateOperator.Avg => LoneSeries.AddedToZero,
                AggregateOperator.Min or AggregateOperator.Max => LoneSeries.Unchanged,
                _ => LoneSeries.Changed,
            },
            InputPosition = aggregate.InputPosition,
        },
    };

    private static TopKOperator TopK(PlannedAggregate aggregate, bool keepsLargest) =>
        new(aggregate.Context, aggregate.FloatsAt(aggregate.Position), aggregate.Grouping, aggregate.Parameter(), keepsLargest);

    private static GroupingOperator Quantile(PlannedAggregate aggregate)
    {
        ScalarValues quantile = aggregate.Parameter();
        var held = new HeldColumns(aggregate.Context.Columns);
        return new GroupingOperator(
            aggregate.Context,
            aggregate.FloatsAt(aggregate.InputPosition),
            aggregate.Grouping,
            () => new QuantileAccumulator(aggregate.Context.Columns, aggregate.Steps, quantile, held),
            quantile,
            () => aggregate.Context.Annotations.WarnAboutQuantiles(quantile.Values, aggregate.ParameterPosition))
        {
            Held = held,
            Histograms = HistogramUse.Ignored,
            Lone = LoneSeries.Changed,
            InputPosition = aggregate.InputPosition,
        };
    }
}
