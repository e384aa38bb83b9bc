using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Monitoring.Configuration;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Collects one scrape apart from the database, so that a failed one stores nothing and creates no series. Reusable; not thread-safe.</summary>
/// <param name="maxNewBytes">The memory for the series that are not resolved yet. Further ones are skipped, so that the known ones continue.</param>
internal sealed class ScrapedSamples(long maxNewBytes)
{
    /// <summary>How far a timestamp may be ahead of its scrape, as in Prometheus.</summary>
    public const long MaxFutureNs = 10 * 60 * Timestamps.NsPerSecond;

    private const long MaxAgeNs = 3600 * Timestamps.NsPerSecond; // as in Prometheus, which also rejects older samples as a remote write receiver
    private const int BytesPerEntry = 150; // in the cache while it grows, without the text
    private const int BytesPerAdded = 250; // in the lists of this class and in the batch, without the labels

    private ScrapeConfig _job = null!;
    private long _newBytes;
    private long _oldestNs;
    private WriteBatch? _batch;

    /// <summary>The target's cache.</summary>
    public SeriesCache Cache { get; private set; } = null!;

    public SeriesLabeler Labeler { get; private set; } = null!;

    /// <summary>The time of the scrape.</summary>
    public long TimestampNs { get; private set; }

    /// <summary>The samples that are kept. The value of a histogram is unused.</summary>
    public List<(int Entry, long? TimestampNs, double Value, NativeHistogram? Histogram)> Samples { get; } = [];

    /// <summary>The entries that need a series: those that this scrape has added to the cache, unless they are dropped, and rejected ones.</summary>
    public List<(int Entry, LabelSet Labels)> Added { get; } = [];

    public List<(int Entry, byte[] Labels, long TimestampNs, double Value)> Exemplars { get; } = [];

    /// <summary>The start times; null if the job ignores them.</summary>
    public ScrapedStarts? Starts { get; private set; }

    /// <summary>The number of samples before relabeling.</summary>
    public int ScrapedCount { get; private set; }

    /// <summary>The number of samples after relabeling. Beyond the sample limit, new series count without being relabeled.</summary>
    public int KeptCount { get; private set; }

    /// <summary>The number of samples whose own timestamps are outside the retention, more than an hour old, or more than 10 minutes ahead.</summary>
    public int OutOfBoundsCount { get; private set; }

    /// <summary>The number of samples of new series for which there was no memory.</summary>
    public int SkippedCount { get; private set; }

    public bool ExceedsSampleLimit => _job.Settings.SampleLimit is > 0 and long limit && KeptCount > limit;

    /// <summary>Starts a scrape.</summary>
    public void Begin(ScrapeConfig job, SeriesCache cache, SeriesLabeler labeler, long timestampNs, long oldestNs)
    {
        (_job, Cache, Labeler, TimestampNs, _oldestNs) = (job, cache, labeler, timestampNs, Math.Max(oldestNs, timestampNs - MaxAgeNs));
        (ScrapedCount, KeptCount, OutOfBoundsCount, SkippedCount, _newBytes) = (0, 0, 0, 0, 0);
        Starts = job.Settings.KeepsStartTimes ? new ScrapedStarts(labeler, oldestNs) : null;
    }

    /// <summary>Returns an empty batch, which is reused with this object.</summary>
    public WriteBatch BatchFor(IAppender appender)
    {
        _batch = _batch?.Shards.Length == appender.ShardCount ? _batch : new WriteBatch(appender.ShardCount);
        _batch.Reset();
        return _batch;
    }

    /// <summary>Discards the samples, and keeps the counts.</summary>
    public void Clear()
    {
        Samples.Clear();
        Added.Clear();
        Exemplars.Clear();
        Starts = null;
    }

    /// <summary>Ends a scrape. An idle instance must not keep the cache of a target, which may have dropped it.</summary>
    public void Release()
    {
        Clear();
        Cache = null!;
    }

    /// <summary>Finds or adds the entry of a series text; -1 beyond the sample limit, or the memory for new series.</summary>
    /// <exception cref="FormatException">The series is invalid.</exception>
    /// <exception cref="ScrapeException">It exceeds a label limit.</exception>
    public int EntryOf(ReadOnlySpan<byte> text, bool isStrict, MetricType type)
    {
        int entry = Cache.Find(text);
        if (entry >= 0 || ExceedsSampleLimit || _newBytes > maxNewBytes)
        {
            return entry;
        }

        LabelSet? labels = Labeler.LabelsOf(text, isStrict, type);
        entry = Cache.Add(text, type, isDropped: labels is null);
        _newBytes += BytesPerEntry + (2L * text.Length);
        if (labels is not null)
        {
            AddUnresolved(entry, labels);
        }

        return entry;
    }

    /// <summary>Adds a sample, and returns true if it is kept.</summary>
    public bool Add(int entry, long? timestampNs, double value, NativeHistogram? histogram = null)
    {
        ScrapedCount++;
        if (entry >= 0 && Cache.Entries[entry].Owner is < 0 and int owner)
        {
            if (owner == SeriesCache.Entry.Dropped)
            {
                return false;
            }

            RetryRejected(entry);
        }

        KeptCount++;
        timestampNs = _job.HonorsTimestamps ? timestampNs : null;
        if (timestampNs < _oldestNs || timestampNs > TimestampNs + MaxFutureNs)
        {
            OutOfBoundsCount++;
            return false;
        }

        if (ExceedsSampleLimit)
        {
            return false;
        }

        if (entry < 0)
        {
            SkippedCount++;
            return false;
        }

        Samples.Add((entry, timestampNs, value, histogram));
        return true;
    }

    /// <summary>Adds an exemplar of the last sample that was kept, unless its timestamp has overflowed.</summary>
    public void AddExemplar(ReadOnlySpan<byte> labels, long? timestampNs, double value)
    {
        if (timestampNs is not (long.MinValue or long.MaxValue))
        {
            Exemplars.Add((Samples[^1].Entry, labels.ToArray(), timestampNs ?? Samples[^1].TimestampNs ?? TimestampNs, value));
        }
    }

    // It is charged like a new entry. Otherwise each scrape would have room to add more rejected series to the cache.
    private void RetryRejected(int entry)
    {
        if (_newBytes <= maxNewBytes)
        {
            _newBytes += BytesPerEntry + (2L * Cache.TextOf(entry).Length);
            AddUnresolved(entry, Labeler.LabelsOf(Cache.TextOf(entry), isStrict: false, Cache.Entries[entry].Type)!);
        }
    }

    private void AddUnresolved(int entry, LabelSet labels)
    {
        _newBytes += BytesPerAdded + labels.Canonical.Length;
        Added.Add((entry, labels));
    }
}
