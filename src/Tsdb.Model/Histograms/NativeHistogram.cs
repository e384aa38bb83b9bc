using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using Tsdb.Model.Samples;

namespace Tsdb.Model.Histograms;

/// <summary>
/// One native histogram sample (Prometheus, <c>docs/specs/native_histograms</c>): an <see cref="IntegerHistogram"/>, as sent by instrumented programs, or a
/// <see cref="FloatHistogram"/>, as produced by rules and arithmetic. Immutable.
/// </summary>
/// <remarks>
/// Bucket <em>i</em> of a schema <em>s</em> from -4 to 8 counts observations in (2^((<em>i</em> - 1) / 2^<em>s</em>), 2^(<em>i</em> / 2^<em>s</em>)], mirrored
/// for negative observations. Memory passed to the init properties is not copied and must not be modified afterward.
/// </remarks>
[JsonDerivedType(typeof(FloatHistogram))] // otherwise the serializer omits the counts
[JsonDerivedType(typeof(IntegerHistogram))]
public abstract class NativeHistogram : IEquatable<NativeHistogram>
{
    /// <summary>The schema whose bucket bounds are <see cref="CustomBounds"/> rather than exponential.</summary>
    public const int CustomBucketsSchema = -53;

    private const int CoarsestSchema = -4;
    private const int FinestReservedSchema = 52;

    private protected NativeHistogram()
    {
    }

    /// <summary>The resolution: -4 to 8, or <see cref="CustomBucketsSchema"/>. Other values are stored unchanged.</summary>
    public required int Schema { get; init; }

    /// <summary>Whether a counter reset preceded this sample.</summary>
    public CounterResetHint ResetHint { get; init; }

    /// <summary>Width of the zero bucket: it counts observations of at most this magnitude.</summary>
    public double ZeroThreshold { get; init; }

    /// <summary>The sum of the observations, preserved bit for bit. A staleness marker in this field marks the series as stale.</summary>
    public double Sum { get; init; }

    /// <summary>The layout of the positive buckets.</summary>
    public ReadOnlyMemory<HistogramSpan> PositiveSpans { get; init; }

    /// <summary>The layout of the negative buckets.</summary>
    public ReadOnlyMemory<HistogramSpan> NegativeSpans { get; init; }

    /// <summary>The upper bounds of the buckets of <see cref="CustomBucketsSchema"/>, ascending, without +Inf; empty for other schemas.</summary>
    public ReadOnlyMemory<double> CustomBounds { get; init; }

    /// <summary>True if this sample is a staleness marker.</summary>
    public bool IsStalenessMarker => StalenessMarker.Is(Sum);

    /// <summary>Number of observations as a double; exact up to 2^53.</summary>
    public abstract double TotalCount { get; }

    /// <summary>Converts the counts to doubles. A float histogram returns itself.</summary>
    public abstract FloatHistogram ToFloat();

    /// <summary>Returns true if the schema is valid: -4 to 8, up to 52 as reserved by Prometheus, or <see cref="CustomBucketsSchema"/>.</summary>
    internal static bool IsSchema(int schema) => schema is (>= CoarsestSchema and <= FinestReservedSchema) or CustomBucketsSchema;

    /// <summary>Returns true if the bounds are valid <see cref="CustomBounds"/>: strictly ascending, without NaN or +Inf.</summary>
    internal static bool AreCustomBounds(ReadOnlySpan<double> bounds)
    {
        for (int i = 0; i < bounds.Length; i++)
        {
            if (double.IsNaN(bounds[i]) || (i > 0 && bounds[i] <= bounds[i - 1]))
            {
                return false;
            }
        }

        return bounds.IsEmpty || !double.IsPositiveInfinity(bounds[^1]);
    }

    /// <summary>Returns true if both histograms have the same type and are bitwise equal.</summary>
    public bool Equals(NativeHistogram? other) =>
        other is not null
        && GetType() == other.GetType()
        && Schema == other.Schema
        && ResetHint == other.ResetHint
        && AreSameBits(ZeroThreshold, other.ZeroThreshold)
        && AreSameBits(Sum, other.Sum)
        && PositiveSpans.Span.SequenceEqual(other.PositiveSpans.Span)
        && NegativeSpans.Span.SequenceEqual(other.NegativeSpans.Span)
        && AreSameBits(CustomBounds.Span, other.CustomBounds.Span)
        && HasSameCounts(other);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as NativeHistogram);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Schema, BitConverter.DoubleToInt64Bits(Sum), TotalCount);

    private protected abstract bool HasSameCounts(NativeHistogram other);

    private protected static bool AreSameBits(double left, double right) =>
        BitConverter.DoubleToInt64Bits(left) == BitConverter.DoubleToInt64Bits(right);

    private protected static bool AreSameBits(ReadOnlySpan<double> left, ReadOnlySpan<double> right) =>
        MemoryMarshal.AsBytes(left).SequenceEqual(MemoryMarshal.AsBytes(right));
}
