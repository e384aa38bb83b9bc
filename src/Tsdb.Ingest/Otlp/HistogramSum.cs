using Tsdb.Model.Histograms;

namespace Tsdb.Ingest.Otlp;

/// <summary>Adds native histograms.</summary>
internal static class HistogramSum
{
    /// <summary>Adds two histograms at the coarser of their resolutions. Returns null if their custom bounds differ or the sum is too large to store.</summary>
    public static IntegerHistogram? Add(IntegerHistogram total, IntegerHistogram more)
    {
        bool isCustom = more.Schema == NativeHistogram.CustomBucketsSchema;
        if (isCustom != (total.Schema == NativeHistogram.CustomBucketsSchema) || !total.CustomBounds.Span.SequenceEqual(more.CustomBounds.Span))
        {
            return null;
        }

        int schema = Math.Min(total.Schema, more.Schema);
        BucketLayout positive = Merge(
            Buckets(total.Schema - schema, total.PositiveSpans, total.PositiveCounts), Buckets(more.Schema - schema, more.PositiveSpans, more.PositiveCounts));
        BucketLayout negative = Merge(
            Buckets(total.Schema - schema, total.NegativeSpans, total.NegativeCounts), Buckets(more.Schema - schema, more.NegativeSpans, more.NegativeCounts));
        if (positive.PartCount + negative.PartCount + more.CustomBounds.Length > BucketLayout.MaxParts)
        {
            return null;
        }

        return new IntegerHistogram
        {
            Schema = schema,
            ZeroThreshold = Math.Max(total.ZeroThreshold, more.ZeroThreshold),
            Sum = total.Sum + more.Sum,
            Count = total.Count + more.Count,
            ZeroCount = total.ZeroCount + more.ZeroCount,
            PositiveSpans = positive.Spans,
            PositiveCounts = positive.Counts,
            NegativeSpans = negative.Spans,
            NegativeCounts = negative.Counts,
            CustomBounds = more.CustomBounds,
        };
    }

    private static BucketLayout Merge(IEnumerable<(long Index, ulong Count)> left, IEnumerable<(long Index, ulong Count)> right)
    {
        var layout = new BucketLayout();
        foreach ((long index, ulong count) in left.Concat(right).OrderBy(static bucket => bucket.Index))
        {
            layout.Add(index, count);
        }

        return layout;
    }

    // Each step to a coarser schema merges 2 buckets; bucket 1 starts at 1.
    private static IEnumerable<(long Index, ulong Count)> Buckets(int shift, ReadOnlyMemory<HistogramSpan> spans, ReadOnlyMemory<ulong> counts)
    {
        long index = 0;
        int at = 0;
        for (int span = 0; span < spans.Length; span++)
        {
            index += spans.Span[span].Offset;
            for (uint i = 0; i < spans.Span[span].Length; i++, index++, at++)
            {
                yield return (shift == 0 ? index : ((index - 1) >> shift) + 1, counts.Span[at]);
            }
        }
    }
}
