using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the stored samples of a series that is being written, skipping staleness markers.</summary>
/// <param name="source">The engine.</param>
/// <param name="sink">Supplies the request's tenant.</param>
internal sealed class StoredTotals(ISeriesSource source, SampleSink sink)
{
    /// <summary>The initial lookback for the last sample; longer than typical export intervals.</summary>
    private const long NearNs = 3600 * Timestamps.NsPerSecond;

    /// <summary>Returns the last sample before a time, if there is one, and all later ones. Dispose the enumerator before appending.</summary>
    public IEnumerable<(long TimeMs, T Total)> From<T>(ITotalKind<T> kind, LabelSet labels, long timeMs)
    {
        long nearNs = (timeMs * Timestamps.NsPerMillisecond) - NearNs;
        using IEnumerator<(long TimeMs, T Total)> near = Select(kind, labels, new TimeRange(nearNs, long.MaxValue)).GetEnumerator();
        (long TimeMs, T Total)? before = null;
        bool hasMore;
        while ((hasMore = near.MoveNext()) && near.Current.TimeMs < timeMs)
        {
            before = near.Current;
        }

        foreach ((long, T) last in before is { } found ? [found] : LastBefore(kind, labels, nearNs))
        {
            yield return last;
        }

        for (; hasMore; hasMore = near.MoveNext())
        {
            yield return near.Current;
        }
    }

    // The history may be long, and in a storage tier. Only a staleness marker at its end makes it necessary to read more than the last chunk.
    private IEnumerable<(long TimeMs, T Total)> LastBefore<T>(ITotalKind<T> kind, LabelSet labels, long beforeNs)
    {
        var range = new TimeRange(long.MinValue, beforeNs - 1);
        (long TimeMs, T Total)[] last = [.. Read(kind, labels, range, latestOnly: true).TakeLast(1)];
        return last is [var sample] && kind.IsStale(sample.Total) ? Select(kind, labels, range).TakeLast(1) : last;
    }

    private IEnumerable<(long TimeMs, T Total)> Select<T>(ITotalKind<T> kind, LabelSet labels, TimeRange range) =>
        Read(kind, labels, range, latestOnly: false).Where(sample => !kind.IsStale(sample.Total));

    private IEnumerable<(long TimeMs, T Total)> Read<T>(ITotalKind<T> kind, LabelSet labels, TimeRange range, bool latestOnly)
    {
        LabelMatcher[] matchers = [.. labels.Select(label => new LabelMatcher(Model.Matching.MatchType.Equal, label.Name, label.Value))];
        var selection = new SeriesSelection(matchers, range) { AsWritten = true, Notes = new ReadingNotes(), LatestOnly = latestOnly };
        using ISeriesCursor cursor = source.Select(selection with { Tenant = sink.Tenant, LatestHistogramOnly = latestOnly }, CancellationToken.None);
        while (cursor.MoveNext())
        {
            // Series with further labels match, too.
            if (!cursor.Labels.SequenceEqual(labels.Canonical))
            {
                continue;
            }

            foreach ((long TimeMs, T Total) sample in kind.Read(cursor))
            {
                yield return sample;
            }

            yield break;
        }
    }
}
