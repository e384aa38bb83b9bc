using Tsdb.Model.Rollups;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Functions.Windows;

/// <summary>Computes a function that reads only the first or last rollup of each window.</summary>
/// <param name="function">The function.</param>
internal sealed class RollupEdgeEvaluator(RollupEdgeEvaluator.Function function) : RollupEvaluator
{
    /// <summary>Computes a function over a window.</summary>
    public delegate double Function(in RollupWindow window);

    /// <inheritdoc/>
    public override void Evaluate(ReadOnlySpan<Rollup> rollups, WindowEdges windows, QueryBudget budget, SeriesColumn output)
    {
        var held = new RollupWindows(rollups, windows);
        for (int step = 0; step < output.Steps; step++)
        {
            if (held.TryGet(step, out RollupWindow window))
            {
                output.Set(step, function(window));
            }
        }
    }
}
