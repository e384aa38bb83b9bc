using Tsdb.Model.Rollups;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A range function that can be computed from rollups.</summary>
/// <param name="Columns">The rollup columns it reads.</param>
/// <param name="Create">Creates a single-threaded evaluator.</param>
internal sealed record RollupFunction(RollupColumns Columns, Func<RollupEvaluator> Create)
{
    /// <summary>The rollup requirements for a window grid.</summary>
    public RollupWish RequirementsFor(WindowGrid windows) => new(windows.EdgeNs, Columns);
}
