using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Operators;
using Tsdb.Query.Samples;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Plans range functions that can be computed from rollups, if the source has any.</summary>
internal static class RollupCalls
{
    /// <summary>Wraps a call's plan so that it prefers rollups to raw samples. Returns the plan unchanged if rollups do not apply.</summary>
    /// <param name="planner">The planner.</param>
    /// <param name="function">The function called.</param>
    /// <param name="call">The call.</param>
    /// <param name="grid">Its steps.</param>
    /// <param name="ofSamples">Its plan without rollups.</param>
    public static VectorOperator Plan(QueryPlanner planner, SeriesFunction function, Call call, StepGrid grid, VectorOperator ofSamples)
    {
        QueryContext context = planner.Context;
        if (context.Source.Rollups is not { } source || function.Rollup is not { } rollup
            || Parentheses.Unwrap(call.Arguments[0]) is not MatrixSelector { Selector.Edges: RangeEdges.Plain } matrix)
        {
            return ofSamples;
        }

        SeriesSelection selection = planner.SelectionOf(matrix, grid);
        WindowGrid windows = planner.WindowsOf(matrix, grid);
        if (planner.Recorder is { } recorder)
        {
            using IRollupCursor? cursor = source.Select(selection, rollup.RequirementsFor(windows), context.CancellationToken);
            recorder.ReadsRollups(cursor?.Resolutions);
        }

        return new RollupOperator(context, source, selection, windows, rollup, function.TraitsOf(new PlannedCall(planner, call, grid)), ofSamples);
    }
}
