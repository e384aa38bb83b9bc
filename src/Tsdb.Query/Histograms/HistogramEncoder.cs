using Tsdb.Model.Histograms;

namespace Tsdb.Query.Histograms;

/// <summary>Converts computed histograms to the public form, omitting empty buckets.</summary>
internal static class HistogramEncoder
{
    /// <summary>Converts a histogram.</summary>
    public static FloatHistogram Convert(Histogram histogram)
    {
        (HistogramSpan[] positiveSpans, double[] positive) = Convert(histogram.Positive);
        (HistogramSpan[] negativeSpans, double[] negative) = Convert(histogram.Negative);
        return new FloatHistogram
        {
            Schema = histogram.Schema,
            ResetHint = histogram.ResetHint,
            ZeroThreshold = histogram.ZeroThreshold,
            ZeroCount = histogram.ZeroCount,
            Count = histogram.Count,
            Sum = histogram.Sum,
            PositiveSpans = positiveSpans,
            PositiveCounts = positive,
            NegativeSpans = negativeSpans,
            NegativeCounts = negative,
            CustomBounds = histogram.Bounds,
        };
    }

    private static (HistogramSpan[] Spans, double[] Counts) Convert(Buckets buckets)
    {
        var spans = new List<HistogramSpan>();
        var counts = new List<double>();
        int end = 0; // the index after the last span
        for (int i = 0; i < buckets.Indexes.Length; i++)
        {
            if (buckets.Counts[i] == 0)
            {
                continue;
            }

            int index = buckets.Indexes[i];
            if (spans.Count > 0 && index == end)
            {
                spans[^1] = spans[^1] with { Length = spans[^1].Length + 1 };
            }
            else
            {
                spans.Add(new HistogramSpan(index - end, 1));
            }

            end = index + 1;
            counts.Add(buckets.Counts[i]);
        }

        return ([.. spans], [.. counts]);
    }
}
