using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads what the engine has of a series that is being written, without staleness markers.</summary>
/// <param name="source">The engine.</param>
/// <param name="sink">Tells whose request it is.</param>
internal sealed class StoredTotals(ISeriesSource source, SampleSink sink)
{
    /// <summary>How far back the last sample is looked for at first: a program sends more often.</summary>
    private const long NearNs = 3600 * Timestamps.NsPerSecond;

    /// <summary>The floats from the last one before a time on, at least.</summary>
    public List<(long TimeMs, double Total)> Numbers(LabelSet labels, long timeMs) => Read(labels, timeMs, ReadNumbers);

    /// <summary>The histograms from the last one before a time on, at least.</summary>
    public List<(long TimeMs, IntegerHistogram Total)> Histograms(LabelSet labels, long timeMs) => Read(labels, timeMs, ReadHistograms);

    /// <summary>Says whether there is a float, or else a histogram, from one time on and before another.</summary>
    public bool HasAny(LabelSet labels, long fromMs, long beforeMs, bool isHistogram)
    {
        var range = new TimeRange(fromMs * Timestamps.NsPerMillisecond, (beforeMs * Timestamps.NsPerMillisecond) - 1);
        return (isHistogram ? Select(labels, range, ReadHistograms).Count : Select(labels, range, ReadNumbers).Count) > 0;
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
