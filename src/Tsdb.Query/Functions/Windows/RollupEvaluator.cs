using Tsdb.Model.Rollups;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Functions.Windows;

/// <summary>Computes a function from rollups over all windows, one series at a time. Not thread-safe.</summary>
internal abstract class RollupEvaluator
{
    /// <summary>Computes the function at every step.</summary>
    /// <param name="rollups">The series' rollups.</param>
    /// <param name="windows">The window grid.</param>
    /// <param name="budget">Used for memory accounting and cancellation.</param>
    /// <param name="output">Receives the results; empty on entry.</param>
    public abstract void Evaluate(ReadOnlySpan<Rollup> rollups, WindowEdges windows, QueryBudget budget, SeriesColumn output);
}
