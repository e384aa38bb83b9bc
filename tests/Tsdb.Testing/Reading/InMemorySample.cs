using Tsdb.Model.Histograms;
using Tsdb.Model.Samples;

namespace Tsdb.Testing.Reading;

/// <summary>One sample of an <see cref="InMemorySeries"/>.</summary>
/// <param name="TimestampNs">The timestamp in nanoseconds.</param>
/// <param name="Value">The float value; null for a native histogram.</param>
internal readonly record struct InMemorySample(long TimestampNs, double? Value)
{
    /// <summary>Whether the sample is a float or a histogram.</summary>
    public SampleKind Kind => Histogram is null ? SampleKind.Float : SampleKind.Histogram;

    /// <summary>The native histogram; null for a float.</summary>
    public NativeHistogram? Histogram { get; init; }
}
