namespace Tsdb.Model.Histograms;

/// <summary>
/// Decodes a sequence of histograms for computation. Consecutive histograms with the same bucket layout decode it only once. Not thread-safe.
/// </summary>
internal sealed class HistogramValues
{
    /// <summary>The schema of the most recently read histogram.</summary>
    public int Schema { get; private set; }

    public CounterResetHint ResetHint { get; private set; }

    /// <summary>Width of the zero bucket.</summary>
    public double ZeroThreshold { get; private set; }

    /// <summary>Observations in the zero bucket.</summary>
    public double ZeroCount { get; private set; }

    /// <summary>Number of observations.</summary>
    public double Count { get; private set; }

    /// <summary>Sum of the observations.</summary>
    public double Sum { get; private set; }

    public BucketValues Positive { get; } = new();

    public BucketValues Negative { get; } = new();

    /// <summary>The upper bounds of custom buckets. Callers may retain the array but must not modify it.</summary>
    public double[] CustomBounds { get; private set; } = [];

    /// <summary>Decodes a histogram; returns false unless the bytes are exactly one histogram.</summary>
    public bool TryRead(ReadOnlySpan<byte> encoded)
    {
        var reader = new HistogramReader(encoded);
        if (!reader.TryReadHead(out HistogramReader.Head head))
        {
            return false;
        }

        bool isFloat = (head.Flags & HistogramCodec.FloatFlag) != 0;
        if (!reader.TryReadCount(isFloat, out double count)
            || !reader.TryReadCount(isFloat, out double zeroCount)
            || !Positive.TryRead(ref reader, isFloat)
            || !Negative.TryRead(ref reader, isFloat)
            || !reader.TryReadCustomBounds(head.Flags, out double[] bounds)
            || !reader.Rest.IsEmpty)
        {
            return false;
        }

        if (!CustomBounds.AsSpan().SequenceEqual(bounds))
        {
            CustomBounds = bounds;
        }

        (Schema, ResetHint, ZeroThreshold, Sum, Count, ZeroCount) = (head.Schema, head.ResetHint, head.ZeroThreshold, head.Sum, count, zeroCount);
        return true;
    }
}
