using Tsdb.Model.Histograms;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Testing.Reading;

/// <summary>Reads the histograms of an <see cref="InMemorySeries"/>.</summary>
internal sealed class InMemoryHistograms(IReadOnlyList<InMemorySample> samples, TimeRange range) : IHistogramReader
{
    private int _current = -1;

    public long TimestampNs => samples[_current].TimestampNs;

    public ReadOnlySpan<byte> Encoded => HistogramCodec.Encode(Read());

    public ReadOnlySpan<byte> Preceding => _current > 0 && samples[_current - 1].Histogram is { } histogram ? HistogramCodec.Encode(histogram) : [];

    public bool MoveNext()
    {
        do
        {
            _current++;
        }
        while (_current < samples.Count && !(samples[_current].Kind == SampleKind.Histogram && range.Contains(TimestampNs)));
        return _current < samples.Count;
    }

    public NativeHistogram Read() => samples[_current].Histogram!;
}
