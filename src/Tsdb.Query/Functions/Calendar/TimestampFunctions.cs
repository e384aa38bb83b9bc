using Tsdb.Query.Operators;
using Tsdb.Query.Selectors;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Calendar;

/// <summary>Functions that return sample timestamps.</summary>
internal static class TimestampFunctions
{
    public static Function[] All { get; } =
    [
        new VectorFunction
        {
            Name = "timestamp",
            Arguments = ArgumentKinds.Of(ValueKind.Vector),
            IsExperimental = false,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = true,
            IsShardLocal = true,
            Plan = static call => call[0] is VectorSelector selector
                ? call.Planner.Selector(selector, call.Grid, SelectorYield.Timestamps)
                : new StepTimeOperator(call.Context, call.Vector(0)),
        },
        new VectorFunction
        {
            Name = "start_timestamp",
            Arguments = ArgumentKinds.Of(ValueKind.Vector),
            IsExperimental = true,
            MetricName = MetricNameUse.Dropped,
            DependsOnTime = false,
            IsShardLocal = true,

            // Start timestamps are not stored. Prometheus also returns nothing unless its feature flag is set.
            Plan = static call => new EmptyOperator(call.Context, call.Grid),
        },
    ];
}
