using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Operators;
using Tsdb.Query.Selectors;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions;

/// <summary>A range function that processes each series independently, so it can run in parallel and may use rollups instead of samples.</summary>
internal sealed class SeriesFunction : Function
{
    /// <summary>The modifiers that its range selector supports in addition to <see cref="RangeEdges.Plain"/>.</summary>
    public required RangeEdges[] Modifiers { get; init; }

    /// <summary>True if it expects counters. A series not named like a counter produces an info annotation.</summary>
    public required bool ExpectsCounters { get; init; }

    /// <summary>The rollup implementation, or null.</summary>
    public required RollupFunction? Rollup { get; init; }

    /// <summary>Creates the kernel for float samples.</summary>
    public required Func<PlannedCall, RangeFunction> Kernel { get; init; }

    /// <summary>Creates the kernel for histogram samples. By default, histograms are ignored.</summary>
    public Func<PlannedCall, HistogramRangeFunction> Histograms { get; init; } = static call =>
        new IgnoredHistograms(call.Context.Annotations, call.PositionOf(0));

    /// <inheritdoc/>
    public override ValueKind Returns => ValueKind.Vector;

    public RangeFunctionTraits TraitsOf(PlannedCall call) =>
        new(MetricName == MetricNameUse.Kept, ExpectsCounters ? call.PositionOf(IndexOfRange) : null, Histograms(call));

    /// <summary>Creates the operator that evaluates a call.</summary>
    public RangeFunctionOperator Plan(PlannedCall call)
    {
        RangeOperator range = call.Range(IndexOfRange);
        RangeFunction kernel = Kernel(call);
        ScalarValues? first = null;
        ScalarValues? second = null;
        for (int i = 0; i < call.Count; i++)
        {
            if (i == IndexOfRange)
            {
                continue;
            }

            if (first is null)
            {
                first = call.Values(i);
            }
            else
            {
                second = call.Values(i);
            }
        }

        return new RangeFunctionOperator(call.Context, range, kernel, first, second, TraitsOf(call));
    }

    // All other arguments are scalars.
    private int IndexOfRange => Arguments.Kinds.IndexOf(ValueKind.Matrix);
}
