using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Histograms;

namespace Tsdb.Query.Histograms;

/// <summary>Decodes stored histograms. Consecutive samples share their bucket layout. Not thread-safe.</summary>
internal sealed class HistogramDecoder
{
    private readonly HistogramValues _values = new();
    private readonly BucketOrder _positive = new();
    private readonly BucketOrder _negative = new();

    /// <summary>Recycles the count arrays of a decoded histogram that is no longer referenced.</summary>
    public void Reuse(Histogram histogram)
    {
        _values.Positive.Reuse(histogram.Positive.Counts);
        _values.Negative.Reuse(histogram.Negative.Counts);
    }

    /// <summary>Decodes a histogram; returns false for invalid bytes.</summary>
    public bool TryDecode(ReadOnlySpan<byte> encoded, [NotNullWhen(true)] out Histogram? histogram)
    {
        histogram = null;
        if (!_values.TryRead(encoded))
        {
            return false;
        }

        histogram = new Histogram
        {
            Schema = _values.Schema,
            ResetHint = _values.ResetHint,
            ZeroThreshold = _values.ZeroThreshold,
            ZeroCount = _values.ZeroCount,
            Count = _values.Count,
            Sum = _values.Sum,
            Positive = _positive.Of(_values.Positive.Indexes, _values.Positive.Counts),
            Negative = _negative.Of(_values.Negative.Indexes, _values.Negative.Counts),
            Bounds = _values.CustomBounds,
        };
        histogram = HistogramLayout.WithSchema(histogram, BucketBounds.FinestSchema);
        return true;
    }
}
