using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Monitoring.Scraping;

/// <summary>Reads what other targets and other processes have written to the series of a target. The methods block.</summary>
internal static class StoredSeries
{
    /// <summary>Returns the series that have some labels and a sample in a range. Those whose newest sample is no marker are live.</summary>
    public static IEnumerable<FormerSeries> ReadNewest(ISeriesSource source, LabelSet labels, TimeRange range, CancellationToken cancellationToken)
    {
        LabelMatcher[] matchers = [.. labels.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))];
        var selection = new SeriesSelection(matchers, range) { AsWritten = true, LatestOnly = true, Notes = new ReadingNotes() };
        using ISeriesCursor cursor = source.Select(selection, cancellationToken);
        while (cursor.MoveNext())
        {
            Sample? last = cursor.Columns.ReadSamples().Select(sample => (Sample?)sample).LastOrDefault();
            for (IHistogramReader histograms = cursor.Histograms; histograms.MoveNext();)
            {
                last = histograms.TimestampNs < last?.TimestampNs ? last : new Sample(histograms.TimestampNs, histograms.Read().Sum);
            }

            if (last is { } newest)
            {
                yield return new FormerSeries(
                    LabelSet.FromTrusted(cursor.Labels), NewestSample.Of(newest.TimestampNs, newest.Value), IsLive: !StalenessMarker.Is(newest.Value));
            }
        }
    }

    /// <summary>Returns those of some series that have a sample at or after a time. It takes one selection per job and instance.</summary>
    public static List<LabelSet> FindContinued(ISeriesSource source, IEnumerable<LabelSet> series, long timestampNs, CancellationToken cancellationToken) =>
    [
        .. series.GroupBy(labels => (Job: labels["job"], Instance: labels["instance"])).SelectMany(group =>
            ReadNewest(source, CommonLabelsOf(group), new TimeRange(timestampNs, long.MaxValue), cancellationToken).Select(one => one.Labels).Intersect(group)),
    ];

    private static LabelSet CommonLabelsOf(IEnumerable<LabelSet> series) =>
        LabelSet.Of([.. series.First().Where(label => series.All(other => other[label.Name] == label.Value)).Select(label => (label.Name, label.Value))]);
}
