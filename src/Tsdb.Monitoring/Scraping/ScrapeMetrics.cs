using System.Diagnostics.Metrics;
using Tsdb.Ingest;
using Tsdb.Ingest.Writing;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The counters of scraping, under the names of Prometheus, and its share of the ingestion metrics. Safe for concurrent use.</summary>
internal sealed class ScrapeMetrics
{
    private readonly Dictionary<string, Counter<long>> _limits;
    private readonly IngestMetrics _ingest;
    private readonly Counter<long> _unstoredSamples;

    public ScrapeMetrics(Meter meter)
    {
        _ingest = new IngestMetrics(meter);
        _limits = new()
        {
            ["body_size_limit"] = Create("scrapes_exceeded_body_size_limit", "Scrapes that exceeded the body size limit."),
            ["sample_limit"] = Create("scrapes_exceeded_sample_limit", "Scrapes that exceeded the sample limit."),
            ["bucket_limit"] = Create("scrapes_exceeded_native_histogram_bucket_limit", "Scrapes that exceeded the bucket limit."),
            ["label_limit"] = Create("scrape_pool_exceeded_label_limits", "Scrapes that exceeded a label limit."),
            ["target_limit"] = Create("scrape_pool_exceeded_target_limit", "Scrapes that were skipped because their job exceeded the target limit."),
            [ScrapeException.ServerLimit] = Create("scrapes_rejected", "Scrapes that failed for lack of memory, or at the tenant's rate or storage limit."),
        };
        Duplicates = Create("scrapes_sample_duplicate_timestamp", "Samples that were ignored because their series had another value at that time.");
        OutOfBounds = Create("scrapes_sample_out_of_bounds", "Samples that were ignored because they were too old or in the future.");
        OutOfOrder = Create("scrapes_sample_out_of_order", "Samples that were ignored because their series had a later one.");
        Rejected = Create("scrapes_sample_rejected", "Samples that were ignored because their series exceeded a limit of the server or the tenant.");
        Unstored = Create("scrapes_unstored", "Scrapes that the database did not accept, in whole or in part.");
        _unstoredSamples = Create("scrapes_sample_unstored", "Scraped samples that the database did not acknowledge, as when their shard group is down.");
        InvalidTargets = meter.CreateCounter<long>("prometheus_target_sync_failed", description: "Discovered targets that are invalid after relabeling.");

        // Starts at 0, so that increase() sees the first event.
        Counter<long> Create(string name, string description)
        {
            Counter<long> counter = meter.CreateCounter<long>($"prometheus_target_{name}", description: description);
            counter.Add(0);
            return counter;
        }
    }

    public Counter<long> Duplicates { get; }

    public Counter<long> OutOfBounds { get; }

    public Counter<long> OutOfOrder { get; }

    public Counter<long> Rejected { get; }

    public Counter<long> Unstored { get; }

    /// <summary>Has the tag <c>scrape_job</c>.</summary>
    public Counter<long> InvalidTargets { get; }

    public void Count(ScrapeException failure) => _limits.GetValueOrDefault(failure.Limit ?? "")?.Add(1);

    /// <summary>Counts the samples of a scrape, by whether they were stored.</summary>
    public void CountSamples(long floats, long histograms, long unstored)
    {
        _ingest.Record("scrape", new IngestTally { SamplesWritten = floats, HistogramsWritten = histograms });
        _unstoredSamples.Add(unstored);
    }
}
