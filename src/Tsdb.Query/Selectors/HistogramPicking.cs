using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Selectors;

/// <summary>Histogram handling for instant selectors.</summary>
internal static class HistogramPicking
{
    /// <summary>Picks, at each step, the latest histogram, unless the series has a later float.</summary>
    /// <param name="histograms">The histograms of the series, with its staleness markers.</param>
    /// <param name="floatsNs">The timestamps of its floats.</param>
    /// <param name="bounds">Each step's window over the floats.</param>
    /// <param name="yield">The sample property to yield.</param>
    /// <param name="column">Holds the selected floats on entry.</param>
    public static void PickLatest(HistogramBuffer histograms, ReadOnlySpan<long> floatsNs, WindowBounds bounds, SelectorYield yield, SeriesColumn column)
    {
        ReadOnlySpan<long> timestampsNs = histograms.TimestampsNs;
        int end = 0;
        for (int step = 0; step < column.Steps; step++)
        {
            while (end < timestampsNs.Length && timestampsNs[end] <= bounds.EndsNs[step])
            {
                end++;
            }

            int latest = end - 1;
            if (latest < 0 || timestampsNs[latest] <= bounds.StartsNs[step]
                || (bounds.End[step] > bounds.First[step] && floatsNs[bounds.End[step] - 1] > timestampsNs[latest]))
            {
                continue;
            }

            if (histograms.IsStale(latest))
            {
                column.Presence.Unset(step);
            }
            else
            {
                Set(column, step, histograms, latest, yield);
            }
        }
    }

    private static void Set(SeriesColumn column, int step, HistogramBuffer histograms, int index, SelectorYield yield)
    {
        switch (yield)
        {
            case SelectorYield.Values:
                column.Set(step, histograms[index]);
                break;
            case SelectorYield.Timestamps:
                column.Set(step, SampleTime.ToSeconds(histograms.TimestampsNs[index]));
                break;
            default:
                throw new QueryExecutionException("this should be an info metric, with float samples, and it has histograms");
        }
    }
}
