using System.Runtime.CompilerServices;
using Tsdb.Model.Histograms;

namespace Tsdb.Embedded;

/// <summary>Validates histogram arguments, rejecting those that queries could not evaluate.</summary>
internal static class HistogramArgument
{
    /// <summary>Checks a histogram as Prometheus does.</summary>
    /// <exception cref="ArgumentException">The schema or custom bounds are invalid, the spans overlap, or the bucket counts do not match the spans.</exception>
    public static void Check(NativeHistogram histogram, [CallerArgumentExpression(nameof(histogram))] string? name = null)
    {
        ArgumentNullException.ThrowIfNull(histogram, name);
        if (!NativeHistogram.IsSchema(histogram.Schema))
        {
            throw new ArgumentException(
                $"The schema of a histogram must be from -4 to 52, or -53 for custom buckets, but is {histogram.Schema}.", name);
        }

        bool hasBounds = histogram.Schema == NativeHistogram.CustomBucketsSchema;
        if (hasBounds ? !NativeHistogram.AreCustomBounds(histogram.CustomBounds.Span) : !histogram.CustomBounds.IsEmpty)
        {
            throw new ArgumentException("Custom bounds are allowed only with schema -53; they must be ascending, and the last must be finite.", name);
        }

        if (!AreDisjoint(histogram.PositiveSpans.Span) || !AreDisjoint(histogram.NegativeSpans.Span))
        {
            throw new ArgumentException("The spans of a histogram must not overlap: only the first span may have a negative offset.", name);
        }

        HistogramCodec.MaxLengthOf(histogram); // throws if the bucket counts do not match the spans
    }

    private static bool AreDisjoint(ReadOnlySpan<HistogramSpan> spans)
    {
        for (int i = 1; i < spans.Length; i++)
        {
            if (spans[i].Offset < 0)
            {
                return false;
            }
        }

        return true;
    }
}
