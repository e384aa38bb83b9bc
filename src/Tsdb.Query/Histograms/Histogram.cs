using Tsdb.Model.Histograms;

namespace Tsdb.Query.Histograms;

/// <summary>A native histogram in the form used for computation. Immutable once shared.</summary>
internal sealed record Histogram
{
    private const int FixedBytes = 256; // the object, and the headers of its arrays

    /// <summary>The resolution (2^schema buckets per power of two), or the custom buckets schema.</summary>
    public required int Schema { get; init; }

    /// <summary>Whether a counter reset preceded this sample.</summary>
    public CounterResetHint ResetHint { get; set; }

    /// <summary>The zero bucket holds observations of at most this magnitude.</summary>
    public double ZeroThreshold { get; init; }

    /// <summary>Observations in the zero bucket.</summary>
    public double ZeroCount { get; init; }

    /// <summary>The total number of observations, including NaNs, which are in no bucket.</summary>
    public double Count { get; init; }

    /// <summary>Sum of the observations.</summary>
    public double Sum { get; init; }

    /// <summary>Positive observations, or all of them with custom bounds.</summary>
    public Buckets Positive { get; init; } = Buckets.None;

    /// <summary>Negative observations, by their magnitude.</summary>
    public Buckets Negative { get; init; } = Buckets.None;

    /// <summary>The upper bounds of custom buckets, ascending, excluding the final +Inf.</summary>
    public double[] Bounds { get; init; } = [];

    /// <summary>True if <see cref="Bounds"/> defines the buckets instead of an exponential schema.</summary>
    public bool HasCustomBounds => Schema == NativeHistogram.CustomBucketsSchema;

    /// <summary>The size in bytes, excluding shared arrays.</summary>
    public long HeldBytes => FixedBytes + ((Positive.Counts.Length + Negative.Counts.Length) * (long)sizeof(double));

    /// <summary>Returns true if both have the same bucket bounds, so that their counts can be added.</summary>
    public bool HasLayoutOf(Histogram other) =>
        Schema == other.Schema && ZeroThreshold.Equals(other.ZeroThreshold)
        && (ReferenceEquals(Bounds, other.Bounds) || Bounds.AsSpan().SequenceEqual(other.Bounds));

    /// <summary>Returns true if both have the same observations. The reset hint is ignored.</summary>
    public bool Equals(Histogram? other) =>
        other is not null
        && HasLayoutOf(other)
        && Count.Equals(other.Count)
        && Sum.Equals(other.Sum)
        && ZeroCount.Equals(other.ZeroCount)
        && Positive.Matches(other.Positive)
        && Negative.Matches(other.Negative);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Schema, Count, Sum);
}
