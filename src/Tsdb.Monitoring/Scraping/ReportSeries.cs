using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Monitoring.Relabeling;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The series that describe each scrape of a target. They also tell which series another process scraped last. Immutable.</summary>
/// <param name="target">The target's labels.</param>
internal sealed class ReportSeries(LabelSet target)
{
    /// <summary>The number of them without <c>extra_scrape_metrics</c>.</summary>
    public const int BasicCount = 5;

    private static readonly string[] Names =
    [
        "up", "scrape_duration_seconds", "scrape_samples_scraped", "scrape_samples_post_metric_relabeling", "scrape_series_added",
        "scrape_timeout_seconds", "scrape_sample_limit", "scrape_body_size_bytes",
    ];

    private readonly LabelSet[] _series = [.. Names.Select(name => LabelMaps.WithDefaults(LabelSet.OfMetric(name), target))];

    public bool Contains(LabelSet series) => _series.Contains(series);

    /// <summary>Creates the basic ones, as far as the limits allow.</summary>
    public void Create(IAppender appender)
    {
        foreach (LabelSet series in _series.AsSpan(0, BasicCount))
        {
            appender.TryAdmit(series.Canonical, SeriesPriority.ScrapeReport, out _, out _);
        }
    }

    /// <summary>Adds a sample of each series that has a value and is not in the scrape itself, and returns why one is rejected; null if none is.</summary>
    public string? Add(IAppender appender, WriteBatch batch, long timestampNs, ReadOnlySpan<double> values, TargetSeries scraped)
    {
        for (int i = 0; i < values.Length; i++)
        {
            if (!appender.TryAdmit(_series[i].Canonical, SeriesPriority.ScrapeReport, out SeriesHandle handle, out string? reason))
            {
                return $"the series {_series[i]} is rejected: {reason}";
            }

            if (StalenessMarker.Is(values[i]))
            {
                batch.AddIfAbsent(handle, timestampNs, values[i]);
            }
            else if (!scraped.Replaces(handle, timestampNs))
            {
                batch.Add(handle, timestampNs, values[i]);
            }
        }

        return null;
    }

    /// <summary>Returns the time of the last stored scrape in a range; null if there is none, or if the target has ended since. Blocks.</summary>
    public long? FindLastScrape(ISeriesSource source, TimeRange range, CancellationToken cancellationToken) =>
        StoredSeries.ReadNewest(source, _series[0], range, cancellationToken).Where(series => series.Labels == _series[0] && series.IsLive)
            .Select(series => (long?)series.Newest.TimestampNs).FirstOrDefault();

    /// <summary>Returns the other series in a range that have the target's labels. Those whose newest sample is from a given scrape are live. Blocks.</summary>
    public List<FormerSeries> FindScraped(ISeriesSource source, TimeRange range, long scrapeNs, CancellationToken cancellationToken) =>
    [
        .. StoredSeries.ReadNewest(source, target, range, cancellationToken).Where(series => !Contains(series.Labels))
            .Select(series => series with { IsLive = series.IsLive && series.Newest.TimestampNs == scrapeNs }),
    ];
}
