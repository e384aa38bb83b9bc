using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Tool.RuleTesting;

/// <summary>Reads series of a <see cref="MemoryStore"/>. The floats of a series are one run.</summary>
internal sealed class MemoryCursor((LabelSet Labels, List<MemorySample> Samples)[] series, TimeRange range) : ISeriesCursor, IColumnReader, IHistogramReader
{
    private static readonly Comparer<MemorySample> ByTime = Comparer<MemorySample>.Create((left, right) => left.TimestampNs.CompareTo(right.TimestampNs));

    private readonly List<MemorySample> _floats = [];
    private readonly List<MemorySample> _histograms = [];
    private int _series = -1;
    private int _histogram;
    private ColumnRun _run;

    public int CountEstimate => series.Length;

    public ReadOnlySpan<byte> Labels => series[_series].Labels.Canonical;

    public IColumnReader Columns => this;

    public IHistogramReader Histograms => this;

    public ref readonly ColumnRun Current => ref _run;

    public long TimestampNs => _histograms[_histogram].TimestampNs;

    public ReadOnlySpan<byte> Encoded => _histograms[_histogram].Histogram;

    bool ISeriesCursor.MoveNext()
    {
        if (++_series >= series.Length)
        {
            return false;
        }

        _floats.Clear();
        _histograms.Clear();
        (_run, _histogram) = (default, -1);
        List<MemorySample> samples = series[_series].Samples;
        int found = samples.BinarySearch(new MemorySample(range.MinTimeNs, 0), ByTime);
        for (int i = found < 0 ? ~found : found; i < samples.Count && samples[i].TimestampNs <= range.MaxTimeNs; i++)
        {
            (samples[i].Histogram is null ? _floats : _histograms).Add(samples[i]);
        }

        return true;
    }

    bool IColumnReader.MoveNext()
    {
        if (_run.Count == _floats.Count)
        {
            return false;
        }

        _run = new ColumnRun(SampleKind.Float, _floats.Count, _floats[0].TimestampNs, _floats[^1].TimestampNs, 0);
        return true;
    }

    bool IHistogramReader.MoveNext() => ++_histogram < _histograms.Count;

    public void Read(Span<long> timestampsNs, Span<double> values, bool hasTimestamps = false)
    {
        for (int i = 0; i < _floats.Count; i++)
        {
            (timestampsNs[i], values[i], _) = _floats[i];
        }
    }

    public NativeHistogram Read() =>
        HistogramCodec.TryRead(Encoded, out NativeHistogram? histogram) ? histogram : throw new System.Diagnostics.UnreachableException();

    public void Dispose()
    {
    }
}
