using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;

namespace Tsdb.Tool.PrometheusData;

/// <summary>An in-memory copy of the Prometheus head: the samples not yet in blocks. Not thread-safe.</summary>
/// <param name="earliestMs">In-order samples before this time are read only from blocks.</param>
internal sealed class HeadSamples(long earliestMs) : ISeriesPart
{
    private readonly Dictionary<ulong, HeadSeries> _series = [];
    private HeadSeries[] _sorted = [];
    private int _current = -1;

    /// <summary>In-order samples before this time are read only from blocks.</summary>
    public long EarliestMs => earliestMs;

    /// <inheritdoc/>
    public byte[] Labels => _sorted[_current].Labels!;

    /// <summary>The series of a reference.</summary>
    public HeadSeries Series(ulong reference)
    {
        if (!_series.TryGetValue(reference, out HeadSeries? series))
        {
            _series[reference] = series = new HeadSeries();
        }

        return series;
    }

    /// <summary>Adds a logged sample. The WAL also contains samples that were then stored as out-of-order; these are skipped, as in Prometheus.</summary>
    public void AddLogged(ulong reference, long timeMs, double value, NativeHistogram? histogram, bool isOutOfOrder)
    {
        HeadSeries series = Series(reference);
        if (isOutOfOrder)
        {
            series.OutOfOrder.Add(timeMs, value, histogram);
        }
        else if (timeMs >= earliestMs && timeMs > series.LastLoggedMs)
        {
            series.LastLoggedMs = timeMs;
            series.InOrder.Add(timeMs, value, histogram);
        }
    }

    /// <summary>Sorts the series for reading. Nothing may be added afterwards.</summary>
    public void Complete()
    {
        _sorted = [.. _series.Values.Where(series => series.Labels is not null)];
        Array.Sort(_sorted, static (left, right) => CanonicalLabels.Compare(left.Labels, right.Labels));
        _series.Clear();
    }

    /// <inheritdoc/>
    public bool MoveNext() => ++_current < _sorted.Length;

    /// <inheritdoc/>
    public void Read(SampleSeries samples)
    {
        HeadSeries series = _sorted[_current];
        int before = samples.Count;
        foreach (SampleSeries.Entry entry in series.InOrder.Entries)
        {
            samples.Add(entry.TimeMs, entry.Value, entry.Histogram);
        }

        samples.RemoveFrom(before, earliestMs, series.Deleted);
        before = samples.Count;
        foreach (SampleSeries.Entry entry in series.OutOfOrder.Entries)
        {
            samples.Add(entry.TimeMs, entry.Value, entry.Histogram);
        }

        samples.RemoveFrom(before, long.MinValue, series.Deleted);
        _sorted[_current] = new HeadSeries { Labels = series.Labels }; // its samples are not needed any more
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }
}
