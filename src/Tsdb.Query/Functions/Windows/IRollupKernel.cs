using Tsdb.Model.Rollups;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A range function computed from summaries of consecutive rollups. Implemented by small structs, so that the loop over steps inlines it.</summary>
/// <typeparam name="TSummary">The summary type.</typeparam>
internal interface IRollupKernel<TSummary>
    where TSummary : unmanaged
{
    /// <summary>Summarizes one rollup.</summary>
    TSummary Of(in Rollup rollup);

    /// <summary>Combines two summaries in time order.</summary>
    TSummary Join(in TSummary earlier, in TSummary later);

    /// <summary>Computes the function over a window, falling back to the rollups if the summary has lost precision.</summary>
    /// <returns>False when there are too few samples for a result.</returns>
    bool TryEvaluate(in RollupWindow window, in TSummary summary, out double result);
}
