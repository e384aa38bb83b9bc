using System.Text.Json.Serialization;

namespace Tsdb.Model.Histograms;

/// <summary>A histogram with floating-point counts. Immutable; counts are preserved bit for bit.</summary>
[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
public sealed class FloatHistogram : NativeHistogram
{
    /// <summary>The total number of observations, including the zero bucket and NaN observations.</summary>
    public required double Count { get; init; }

    /// <summary>Observations in the zero bucket.</summary>
    public double ZeroCount { get; init; }

    /// <summary>The absolute count of each positive bucket (neither delta-encoded nor cumulative).</summary>
    public ReadOnlyMemory<double> PositiveCounts { get; init; }

    /// <summary>The absolute count of each negative bucket.</summary>
    public ReadOnlyMemory<double> NegativeCounts { get; init; }

    /// <inheritdoc/>
    public override double TotalCount => Count;

    /// <inheritdoc/>
    public override FloatHistogram ToFloat() => this;

    private protected override bool HasSameCounts(NativeHistogram other)
    {
        var floats = (FloatHistogram)other;
        return AreSameBits(Count, floats.Count)
            && AreSameBits(ZeroCount, floats.ZeroCount)
            && AreSameBits(PositiveCounts.Span, floats.PositiveCounts.Span)
            && AreSameBits(NegativeCounts.Span, floats.NegativeCounts.Span);
    }
}
