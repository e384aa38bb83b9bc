using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Adds deltas up. The total is the last sample of the series and kept nowhere else: so it survives restarts of either side, and is wherever the series is.
/// Not thread-safe; reused from request to request.
/// </summary>
/// <remarks>
/// A delta is known by its end: where its series has a sample at that time, it was counted. Requests with deltas are read one after the other, as each
/// needs what the one before has written.
/// </remarks>
/// <param name="source">Where the totals are read.</param>
/// <param name="sink">Takes the new ones.</param>
/// <param name="gate">Held from the first delta of a request until its samples are with the engine; shared by all requests.</param>
internal sealed class DeltaTotals(ISeriesSource source, SampleSink sink, Lock gate)
{
    /// <summary>How far back the last sample is looked for at first: a program sends more often.</summary>
    private const long NearNs = 3600 * Timestamps.NsPerSecond;

    private readonly Dictionary<SeriesHandle, RunningTotals<double>> _numbers = [];
    private readonly Dictionary<SeriesHandle, RunningTotals<IntegerHistogram>> _histograms = [];
    private readonly Dictionary<SeriesHandle, LabelSet> _labels = [];

    /// <summary>Learns the labels of a series that will get deltas.</summary>
    public void Meet(SeriesHandle series, ReadOnlySpan<byte> canonicalLabels)
    {
        if (!gate.IsHeldByCurrentThread)
        {
            gate.Enter();
        }

        _labels[series] = LabelSet.FromTrusted(canonicalLabels);
    }

    /// <summary>Adds a delta to the total of a series that was met.</summary>
    public void Add(SeriesHandle series, long timeMs, double delta)
    {
        if (StalenessMarker.Is(delta))
        {
            sink.Batch.Add(series, timeMs * Timestamps.NsPerMillisecond, delta);
            return;
        }

        if (!_numbers.TryGetValue(series, out RunningTotals<double>? totals))
        {
            totals = new RunningTotals<double>(Read(_labels[series], timeMs, ReadNumbers), static (total, more) => total + more);
            _numbers.Add(series, totals);
        }

        foreach ((long time, double total) in totals.Add(timeMs, delta))
        {
            sink.Batch.Add(series, time * Timestamps.NsPerMillisecond, total);
        }
    }

    /// <summary>Adds a delta to the total of a series that was met.</summary>
    public void Add(SeriesHandle series, long timeMs, IntegerHistogram delta)
    {
        if (delta.IsStalenessMarker)
        {
            sink.Add(series, timeMs, delta);
            return;
        }

        if (!_histograms.TryGetValue(series, out RunningTotals<IntegerHistogram>? totals))
        {
            totals = new RunningTotals<IntegerHistogram>(Read(_labels[series], timeMs, ReadHistograms), HistogramSum.Add);
            _histograms.Add(series, totals);
        }

        foreach ((long time, IntegerHistogram total) in totals.Add(timeMs, delta))
        {
            sink.Add(series, time, total);
        }
    }

    /// <summary>Ends a request whose samples are with the engine, or will never be.</summary>
    public void End()
    {
        _numbers.Clear();
        _histograms.Clear();
        _labels.Clear();
        if (gate.IsHeldByCurrentThread)
        {
            gate.Exit();
        }
    }

    // The samples from shortly before a time on; where there are none before it, the last one of all times.
    private List<(long TimeMs, T Total)> Read<T>(LabelSet labels, long timeMs, Func<ISeriesCursor, List<(long TimeMs, T Total)>> read)
    {
        long nearNs = (timeMs * Timestamps.NsPerMillisecond) - NearNs;
        List<(long TimeMs, T Total)> samples = Select(labels, new TimeRange(nearNs, long.MaxValue), read);
        if (samples.Count == 0 || samples[0].TimeMs > timeMs)
        {
            samples.InsertRange(0, Select(labels, new TimeRange(long.MinValue, nearNs - 1), read).TakeLast(1));
        }

        return samples;
    }

    private List<(long TimeMs, T Total)> Select<T>(LabelSet labels, TimeRange range, Func<ISeriesCursor, List<(long TimeMs, T Total)>> read)
    {
        LabelMatcher[] matchers = [.. labels.Select(label => new LabelMatcher(Model.Matching.MatchType.Equal, label.Name, label.Value))];
        var selection = new SeriesSelection(matchers, range) { AsWritten = true, Notes = new ReadingNotes() };
        using ISeriesCursor cursor = source.Select(selection with { Tenant = sink.Tenant }, CancellationToken.None);
        while (cursor.MoveNext())
        {
            // Series with further labels match, too.
            if (cursor.Labels.SequenceEqual(labels.Canonical))
            {
                return read(cursor);
            }
        }

        return [];
    }

    private static List<(long TimeMs, double Total)> ReadNumbers(ISeriesCursor cursor)
    {
        List<(long, double)> samples = [];
        IColumnReader columns = cursor.Columns;
        while (columns.MoveNext())
        {
            if (columns.Current.Kind != SampleKind.Float)
            {
                continue;
            }

            long[] timestampsNs = new long[columns.Current.Count];
            double[] values = new double[timestampsNs.Length];
            columns.Read(timestampsNs, values);
            samples.AddRange(timestampsNs
                .Zip(values, static (time, value) => (time / Timestamps.NsPerMillisecond, value))
                .Where(static sample => !StalenessMarker.Is(sample.value)));
        }

        return samples;
    }

    private static List<(long TimeMs, IntegerHistogram Total)> ReadHistograms(ISeriesCursor cursor)
    {
        List<(long, IntegerHistogram)> samples = [];
        IHistogramReader histograms = cursor.Histograms;
        while (histograms.MoveNext())
        {
            if (histograms.Read() is IntegerHistogram { IsStalenessMarker: false } total)
            {
                samples.Add((histograms.TimestampNs / Timestamps.NsPerMillisecond, total));
            }
        }

        return samples;
    }
}
