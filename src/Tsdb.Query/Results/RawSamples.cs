using Tsdb.Query.Histograms;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Results;

/// <summary>The samples of a window with histograms, in time order.</summary>
/// <param name="TimestampsNs">Their timestamps.</param>
/// <param name="Values">The floats; NaN for histogram samples.</param>
/// <param name="Histograms">The histograms; null for float samples.</param>
internal sealed record RawSamples(long[] TimestampsNs, double[] Values, Histogram?[] Histograms)
{
    /// <summary>Copies the samples of a series' only window; returns null if it has no histograms.</summary>
    public static RawSamples? Of(RangeSeries series)
    {
        int first = series.HistogramBounds!.First[0];
        int end = series.HistogramBounds.End[0];
        if (first == end)
        {
            return null;
        }

        int nextFloat = series.Bounds.First[0];
        int endFloat = series.Bounds.End[0];
        int count = end - first + endFloat - nextFloat;
        var samples = new RawSamples(new long[count], new double[count], new Histogram?[count]);
        for (int i = 0; i < count; i++)
        {
            bool isHistogram = first < end && (nextFloat == endFloat || series.Histograms.TimestampsNs[first] < series.Samples.TimestampsNs[nextFloat]);
            samples.TimestampsNs[i] = isHistogram ? series.Histograms.TimestampsNs[first] : series.Samples.TimestampsNs[nextFloat];
            samples.Values[i] = isHistogram ? double.NaN : series.Samples.Values[nextFloat++];
            samples.Histograms[i] = isHistogram ? series.Histograms[first++] : null;
        }

        return samples;
    }
}
