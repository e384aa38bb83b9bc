using Tsdb.Query.Functions.OverTime;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Operators;
using Tsdb.Query.Samples;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Absence;

/// <summary>Functions that detect missing data.</summary>
internal static class AbsenceFunctions
{
    public static Function[] All { get; } =
    [
        Of("absent", ValueKind.Vector, static call => call.Vector(0)),
        Of("absent_over_time", ValueKind.Matrix, static call =>
            new RangeFunctionOperator(
                call.Context, call.Range(0), new WindowFunction<PresentOverTimeKernel>(WindowNeeds.Ends), first: null, second: null,
                new RangeFunctionTraits(KeepsName: false, CounterPosition: null, new CountedHistograms(isPresence: true)))),
    ];

    private static VectorFunction Of(string name, ValueKind argument, Func<PlannedCall, VectorOperator> present) => new()
    {
        Name = name,
        Arguments = ArgumentKinds.Of(argument),
        IsExperimental = false,
        MetricName = MetricNameUse.Dropped,
        DependsOnTime = false,
        IsShardLocal = false,
        Plan = call => new AbsentOperator(call.Context, present(call), AbsentLabels.Of(call[0])),
    };
}
