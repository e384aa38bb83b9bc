using Tsdb.Model.Samples;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>
/// Evaluates overlapping windows in time proportional to the total sample count rather than the sum of window sizes. Windows with little overlap are evaluated
/// directly.
/// </summary>
/// <remarks>
/// Uses two-stack sliding-window aggregation. The last sample of a window is chosen as the pivot (the "turn"). A suffix summary is kept from each
/// window start to the turn, and one running summary covers the samples after it:
/// <code>
///   samples  . . [ . . . . . T . . . ] . .        [ ] a window, T the turn
///                ├─ a tail ──┤├ head ┤            one tail per window start
/// </code>
/// Each window combines one tail with the head. When a window starts after the turn, its last sample becomes the new turn. Each sample is read twice,
/// in runs that contain no window edge. Nothing is subtracted, so samples that have left the window cost no precision, and a NaN affects only the
/// windows that contain it.
/// </remarks>
internal sealed class SlidingFunction<TKernel, TSummary> : RangeFunction
    where TKernel : struct, ISlidingKernel<TSummary>
    where TSummary : unmanaged, IWindowSummary<TSummary>
{
    private readonly WindowFunction<TKernel> _direct = new();
    private readonly SeriesScratch<TSummary> _tails = new();

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        if (!series.Overlaps(TKernel.MinOverlaps))
        {
            _direct.Evaluate(series, windows, parameters, output);
            return;
        }

        SampleWindow samples = SampleWindow.Over(series.Samples);
        ReadOnlySpan<int> first = series.Bounds.First;
        ReadOnlySpan<int> end = series.Bounds.End;
        for (int step = series.Bounds.Steps.First; step < series.Bounds.Steps.End;)
        {
            if (first[step] == end[step])
            {
                step++;
                continue;
            }

            int turn = end[step] - 1;
            int next = step + 1; // the first step whose window starts after the turn
            while (next < first.Length && first[next] <= turn)
            {
                next++;
            }

            Span<TSummary> tails = _tails.Of(next - step, series.Budget);
            Summarize(samples, first[step..next], turn, tails);
            Evaluate(series, samples, step, turn, tails, windows, parameters, output);
            step = next;
        }
    }

    // Computes the summary from each window start to the turn.
    private static void Summarize(in SampleWindow samples, ReadOnlySpan<int> first, int turn, Span<TSummary> tails)
    {
        var reference = new Sample(samples.TimestampsNs[turn], samples.Values[turn]);
        int end = turn + 1;
        TSummary tail = default;
        for (int i = tails.Length - 1; i >= 0; i--)
        {
            if (first[i] < end)
            {
                TSummary stretch = TSummary.Of(samples.TimestampsNs[first[i]..end], samples.Values[first[i]..end], reference);
                tail = end > turn ? stretch : TSummary.Join(stretch, tail);
                end = first[i];
            }

            tails[i] = tail;
        }
    }

    // The steps that have a tail.
    private static void Evaluate(
        RangeSeries series,
        in SampleWindow samples,
        int start,
        int turn,
        ReadOnlySpan<TSummary> tails,
        WindowGrid windows,
        in ScalarArguments parameters,
        SeriesColumn output)
    {
        ReadOnlySpan<int> first = series.Bounds.First.Slice(start, tails.Length);
        ReadOnlySpan<int> end = series.Bounds.End.Slice(start, tails.Length);
        var reference = new Sample(samples.TimestampsNs[turn], samples.Values[turn]);
        int next = turn + 1;
        TSummary head = default;
        for (int i = 0; i < tails.Length; i++)
        {
            if (next < end[i])
            {
                TSummary stretch = TSummary.Of(samples.TimestampsNs[next..end[i]], samples.Values[next..end[i]], reference);
                head = next == turn + 1 ? stretch : TSummary.Join(head, stretch);
                next = end[i];
            }

            TSummary summary = next == turn + 1 ? tails[i] : TSummary.Join(tails[i], head);

            // The window is constructed twice, so that the JIT can eliminate the parts of the first one that the kernel does not read.
            if (TKernel.TryEvaluate(samples.At(first[i], end[i], start + i, windows, parameters), summary, reference, out double result)
                || TryEvaluateDirectly(series, samples.At(first[i], end[i], start + i, windows, parameters), out result))
            {
                output.Set(start + i, result);
            }
        }
    }

    private static bool TryEvaluateDirectly(RangeSeries series, in SampleWindow window, out double result)
    {
        series.Visit(window.Values.Length);
        return TKernel.TryEvaluate(window, out result);
    }
}
