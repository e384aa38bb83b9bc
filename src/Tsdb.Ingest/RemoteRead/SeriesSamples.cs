using Tsdb.Model.Histograms;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>
/// The samples of one series, at most one per millisecond. Within a millisecond the last sample wins, and a histogram takes precedence over a float. Not
/// thread-safe; reused.
/// </summary>
internal sealed class SeriesSamples
{
    private long[] _runTimes = [];
    private double[] _runValues = [];

    /// <summary>The times of the floats in milliseconds since the Unix epoch, ascending.</summary>
    public List<long> FloatTimesMs { get; } = [];

    /// <summary>The floats.</summary>
    public List<double> Floats { get; } = [];

    /// <summary>The times of the histograms in milliseconds since the Unix epoch, ascending.</summary>
    public List<long> HistogramTimesMs { get; } = [];

    /// <summary>The histograms.</summary>
    public List<NativeHistogram> Histograms { get; } = [];

    /// <summary>How many samples there are.</summary>
    public int Count => Floats.Count + Histograms.Count;

    /// <summary>Reads the cursor's current series, exceeding <paramref name="maxSamples"/> by at most one run.</summary>
    /// <returns>False when there are more samples than that.</returns>
    public bool Read(ISeriesCursor cursor, long maxSamples)
    {
        FloatTimesMs.Clear();
        Floats.Clear();
        HistogramTimesMs.Clear();
        Histograms.Clear();
        IColumnReader columns = cursor.Columns;
        while (Count <= maxSamples && columns.MoveNext())
        {
            if (columns.Current.Kind == SampleKind.Float)
            {
                ReadRun(columns);
            }
        }

        IHistogramReader histograms = cursor.Histograms;
        while (Count <= maxSamples && histograms.MoveNext())
        {
            Add(HistogramTimesMs, Histograms, Timestamps.ToMilliseconds(histograms.TimestampNs), histograms.Read());
        }

        RemoveFloatsBehindHistograms();
        return Count <= maxSamples;
    }

    private void ReadRun(IColumnReader columns)
    {
        int count = columns.Current.Count;
        if (_runTimes.Length < count)
        {
            _runTimes = new long[count];
            _runValues = new double[count];
        }

        columns.Read(_runTimes, _runValues);
        for (int i = 0; i < count; i++)
        {
            Add(FloatTimesMs, Floats, Timestamps.ToMilliseconds(_runTimes[i]), _runValues[i]);
        }
    }

    private static void Add<T>(List<long> times, List<T> values, long timeMs, T value)
    {
        if (times.Count > 0 && times[^1] == timeMs)
        {
            values[^1] = value;
            return;
        }

        times.Add(timeMs);
        values.Add(value);
    }

    private void RemoveFloatsBehindHistograms()
    {
        if (Histograms.Count == 0)
        {
            return;
        }

        int kept = 0;
        int histogram = 0;
        for (int i = 0; i < Floats.Count; i++)
        {
            while (histogram < HistogramTimesMs.Count && HistogramTimesMs[histogram] < FloatTimesMs[i])
            {
                histogram++;
            }

            if (histogram == HistogramTimesMs.Count || HistogramTimesMs[histogram] != FloatTimesMs[i])
            {
                FloatTimesMs[kept] = FloatTimesMs[i];
                Floats[kept++] = Floats[i];
            }
        }

        FloatTimesMs.RemoveRange(kept, FloatTimesMs.Count - kept);
        Floats.RemoveRange(kept, Floats.Count - kept);
    }
}
