using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Testing.Reading;

/// <summary>Iterates over series, and returns their samples in short runs so that the joining of runs is tested too.</summary>
internal sealed class InMemoryCursor(InMemorySeriesSource source, IReadOnlyList<InMemorySeries> series, TimeRange range)
    : ISeriesCursor, IColumnReader
{
    private const int MaxSamplesPerRun = 7;
    private int _current = -1;
    private List<InMemorySample> _samples = [];
    private int _runStart;
    private ColumnRun _run;
    private InMemoryHistograms _histograms = null!;

    public int CountEstimate => series.Count;

    public ReadOnlySpan<byte> Labels => series[_current].Labels.Canonical;

    public IColumnReader Columns => this;

    public IHistogramReader Histograms => _histograms;

    ref readonly ColumnRun IColumnReader.Current => ref _run;

    bool ISeriesCursor.MoveNext()
    {
        source.BeforeEachSeries();
        if (++_current == series.Count)
        {
            return false;
        }

        _samples = [.. series[_current].Samples.Where(sample => sample.Kind == SampleKind.Float && range.Contains(sample.TimestampNs))];
        _histograms = new InMemoryHistograms(series[_current].Samples, range);
        _run = default;
        _runStart = 0;
        return true;
    }

    bool IColumnReader.MoveNext()
    {
        _runStart += _run.Count;
        if (_runStart == _samples.Count)
        {
            return false;
        }

        int end = Math.Min(_samples.Count, _runStart + MaxSamplesPerRun);
        ulong id = series[_current].TimestampColumnId;
        _run = new ColumnRun(
            SampleKind.Float, end - _runStart, _samples[_runStart].TimestampNs, _samples[end - 1].TimestampNs, id == 0 ? 0 : id + (ulong)_runStart);
        return true;
    }

    public void Read(Span<long> timestampsNs, Span<double> values, bool hasTimestamps = false)
    {
        for (int i = 0; i < _run.Count; i++)
        {
            // Leave the timestamps untouched if the caller claims to have them, so that a wrong claim fails the test.
            timestampsNs[i] = hasTimestamps ? timestampsNs[i] : _samples[_runStart + i].TimestampNs;
            values[i] = _samples[_runStart + i].Value!.Value;
        }
    }

    public ISeriesCursor Fork() => source.Open(series, range);

    public void Seek(int position) => _current = position - 1;

    public void Dispose() => source.Close();
}
