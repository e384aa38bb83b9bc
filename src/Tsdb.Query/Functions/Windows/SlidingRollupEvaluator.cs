using Tsdb.Model.Rollups;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>Evaluates windows in time proportional to the total rollup count rather than the sum of window sizes.</summary>
/// <remarks>Uses the same algorithm as <see cref="SlidingFunction{TKernel, TSummary}"/>, which has a diagram.</remarks>
/// <param name="kernel">The function.</param>
internal sealed class SlidingRollupEvaluator<TKernel, TSummary>(TKernel kernel) : RollupEvaluator
    where TKernel : struct, IRollupKernel<TSummary>
    where TSummary : unmanaged
{
    private readonly SeriesScratch<TSummary> _tails = new();

    /// <inheritdoc/>
    public override void Evaluate(ReadOnlySpan<Rollup> rollups, WindowEdges windows, QueryBudget budget, SeriesColumn output)
    {
        var held = new RollupWindows(rollups, windows);
        ReadOnlySpan<TSummary> tails = [];
        int start = 0; // the rollup of the first tail
        int turn = 0;  // the end (exclusive) of the rollups covered by the tails
        int next = 0;  // the end (exclusive) of the rollups covered by the head
        TSummary head = default;
        long visited = 0;
        for (int step = 0; step < output.Steps; step++)
        {
            if (!held.TryGet(step, out RollupWindow window))
            {
                continue;
            }

            int end = window.First + window.Rollups.Length;
            if (window.First >= turn)
            {
                (start, turn, next) = (window.First, end, end);
                tails = Summarize(window.Rollups, _tails.Of(window.Rollups.Length, budget));
            }

            for (; next < end; next++)
            {
                TSummary last = kernel.Of(rollups[next]);
                head = next == turn ? last : kernel.Join(head, last);
            }

            // A window whose summary is too imprecise is read in full and may be long.
            visited += window.Rollups.Length;
            if (visited > RangeSeries.SamplesBetweenChecks)
            {
                budget.ThrowIfStopped();
                visited = 0;
            }

            ref readonly TSummary tail = ref tails[window.First - start];
            if (kernel.TryEvaluate(window, next == turn ? tail : kernel.Join(tail, head), out double result))
            {
                output.Set(step, result);
            }
        }
    }

    // Computes the summary of every suffix.
    private ReadOnlySpan<TSummary> Summarize(ReadOnlySpan<Rollup> rollups, Span<TSummary> tails)
    {
        TSummary tail = kernel.Of(rollups[^1]);
        tails[^1] = tail;
        for (int i = tails.Length - 2; i >= 0; i--)
        {
            tail = kernel.Join(kernel.Of(rollups[i]), tail);
            tails[i] = tail;
        }

        return tails;
    }
}
