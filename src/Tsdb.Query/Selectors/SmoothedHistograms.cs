using Tsdb.Model.Histograms;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Selectors;

/// <summary><c>smoothed</c> for histograms: interpolates linearly between the samples around each step.</summary>
/// <param name="annotations">Receives warnings about samples that cannot be interpolated.</param>
/// <param name="position">The selector's position in the query.</param>
internal sealed class SmoothedHistograms(AnnotationCollector annotations, string position)
{
    /// <summary>Sets the steps that have histograms around them, and clears those that have floats as well.</summary>
    /// <param name="histograms">The histograms of the series.</param>
    /// <param name="floatsNs">The timestamps of its floats.</param>
    /// <param name="windows">The window of each step.</param>
    /// <param name="series">Holds the labels and float values on entry.</param>
    public void Evaluate(HistogramBuffer histograms, ReadOnlySpan<long> floatsNs, WindowGrid windows, EvaluatedSeries series)
    {
        ReadOnlySpan<long> timestampsNs = histograms.TimestampsNs;
        for (int step = 0; step < windows.Count; step++)
        {
            long timeNs = windows.EndNs(step);
            int first = FirstFrom(timestampsNs, timeNs - windows.ReachNs + 1);
            int end = FirstFrom(timestampsNs, timeNs + windows.ReachNs + 1);
            if (first == end)
            {
                continue;
            }

            if (FirstFrom(floatsNs, timeNs - windows.ReachNs + 1) < FirstFrom(floatsNs, timeNs + windows.ReachNs + 1))
            {
                annotations.Warn(HistogramNotes.MixedKinds(series.Labels.Span), position);
                series.Column.Presence.Unset(step);
                continue;
            }

            int next = FirstFrom(timestampsNs, timeNs);
            if (next < end && (next > first || timestampsNs[next] == timeNs))
            {
                SetBetween(histograms, next, timeNs, step, series);
            }
            else if (next > first)
            {
                series.Column.Set(step, histograms[next - 1]);
            }
        }
    }

    private void SetBetween(HistogramBuffer histograms, int next, long timeNs, int step, EvaluatedSeries series)
    {
        Histogram later = histograms[next];
        long laterNs = histograms.TimestampsNs[next];
        if (laterNs == timeNs)
        {
            series.Column.Set(step, later);
            return;
        }

        long earlierNs = histograms.TimestampsNs[next - 1];
        double share = (timeNs - earlierNs) / (double)(laterNs - earlierNs);
        if (HistogramInterpolation.At(histograms[next - 1], later, share, later.ResetHint != CounterResetHint.Gauge) is { } between)
        {
            series.Column.Set(step, between);
        }
        else
        {
            annotations.Warn(HistogramNotes.MixedSchemas(series.Labels.Span), position);
        }
    }

    private static int FirstFrom(ReadOnlySpan<long> timestampsNs, long timeNs)
    {
        int index = timestampsNs.BinarySearch(timeNs);
        return index < 0 ? ~index : index;
    }
}
