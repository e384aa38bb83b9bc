using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;

namespace Tsdb.Testing.Reading;

/// <summary>One series of an <see cref="InMemorySeriesSource"/>.</summary>
internal sealed class InMemorySeries(LabelSet labels)
{
    private readonly SortedList<long, InMemorySample> _samples = [];

    public LabelSet Labels => labels;

    /// <summary>Samples in time order.</summary>
    public IReadOnlyList<InMemorySample> Samples => [.. _samples.Values];

    /// <summary>An ID that series with identical timestamps may share; 0 for none.</summary>
    public ulong TimestampColumnId { get; set; }

    /// <summary>Adds or replaces a sample.</summary>
    /// <param name="timestampNs">The timestamp in nanoseconds.</param>
    /// <param name="value">The float value.</param>
    public void Append(long timestampNs, double value) => _samples[timestampNs] = new InMemorySample(timestampNs, value);

    /// <summary>Adds or replaces a native histogram sample.</summary>
    public void Append(long timestampNs, NativeHistogram histogram) => _samples[timestampNs] = new InMemorySample(timestampNs, null) { Histogram = histogram };
}
