using Tsdb.Embedded;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Monitoring.Configuration;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The series of one target: resolves those of a scrape, and ends those that are gone with staleness markers. Not thread-safe.</summary>
/// <remarks>
/// Whenever the cache is outdated, by a new configuration, evicted series or too many unused entries, it is dropped and its series are kept by their labels
/// until the next stored scrape.
/// </remarks>
internal sealed class TargetSeries(LabelSet target, LabelLimits limits)
{
    private const int MinUnusedEntries = 1000;
    private const int MaxExcerptLength = 200;

    private readonly Dictionary<LabelSet, FormerSeries> _inherited = [];
    private readonly List<int> _reportEntries = []; // series of the target's own that are also report series
    private readonly Dictionary<int, LabelSet> _exemplarSeries = [];
    private SeriesCache _cache = new();
    private ScrapeConfig? _job;
    private IAppender? _appender;
    private long _forgettings;
    private int _known; // the entries that have been resolved
    private int _used; // by the last successful scrape

    public ReportSeries Report { get; } = new(target);

    /// <summary>The number of series that the last scrape added.</summary>
    public int AddedCount { get; private set; }

    /// <summary>The number of samples of the last scrape that repeated a series, or a timestamp with another value.</summary>
    public int DuplicateCount { get; private set; }

    /// <summary>The number of samples of the last scrape that were older than the newest of their series.</summary>
    public int OutOfOrderCount { get; private set; }

    /// <summary>The number of samples of the last scrape whose series a limit of the server rejected.</summary>
    public int RejectedCount { get; private set; }

    /// <summary>The first of those series, and the reason; null if there was none.</summary>
    public string? Rejection { get; private set; }

    /// <summary>Adds series that were scraped earlier.</summary>
    public void Inherit(IEnumerable<FormerSeries> former)
    {
        foreach (FormerSeries series in former)
        {
            _inherited[series.Labels] = series;
        }
    }

    /// <summary>Lists the series that get a marker unless the next scrape has them.</summary>
    public IEnumerable<LabelSet> ListLive() => ListCached(isLiveOnly: true).Concat(_inherited.Values).Where(one => one.IsLive).Select(one => one.Labels);

    /// <summary>Returns true if the current scrape has a sample of a report series at its own time, which replaces the report's, as in Prometheus.</summary>
    public bool Replaces(SeriesHandle series, long timestampNs)
    {
        foreach (int index in _reportEntries)
        {
            if (_cache.Entries[index] is { IsScraped: true } entry && entry.Handle == series && entry.Newest.TimestampNs == timestampNs)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Starts a scrape.</summary>
    public void Begin(ScrapeConfig job, IAppender appender, ScrapedSamples samples, long timestampNs)
    {
        long forgettings = appender.Forgettings;
        if (job != _job || appender != _appender || _known - _used > Math.Max(_used, MinUnusedEntries) || (forgettings != _forgettings && !AreKnown(appender)))
        {
            DropCache();
        }

        (_job, _appender, _forgettings) = (job, appender, forgettings);
        (AddedCount, DuplicateCount, OutOfOrderCount, RejectedCount, Rejection) = (0, 0, 0, 0, null);
        samples.Begin(job, _cache, new SeriesLabeler(job, target), timestampNs, appender.OldestAcceptedTimestampNs);
    }

    /// <summary>Adds a successful scrape to a batch, except for the samples that are not the newest of their series.</summary>
    public void AddSamples(ScrapedSamples samples, WriteBatch batch)
    {
        Resolve(samples.Added);
        (_known, _used) = (_cache.Entries.Length, samples.ScrapedCount - samples.SkippedCount);
        if (samples.SkippedCount > 0)
        {
            RejectedCount += samples.SkippedCount;
            Rejection ??= "the response has more new series than fit into memory at once";
        }

        Span<SeriesCache.Entry> entries = _cache.Entries;
        foreach ((int index, long? ownNs, double value, NativeHistogram? histogram) in samples.Samples)
        {
            if (entries[index].Owner == SeriesCache.Entry.Rejected)
            {
                RejectedCount++;
                continue;
            }

            ref SeriesCache.Entry entry = ref entries[entries[index].Owner];
            if (ownNs is null && entry.IsScraped)
            {
                DuplicateCount++;
                continue;
            }

            var sample = NewestSample.Of(ownNs ?? samples.TimestampNs, histogram?.Sum ?? value);
            bool isTracked = ownNs is null || _job!.TracksTimestampStaleness;
            entry.IsScraped = true;
            if (entry.Newest.Blocks(sample.TimestampNs, samples.TimestampNs))
            {
                entry.IsTracked |= isTracked && sample == entry.Newest;
                OutOfOrderCount += sample.TimestampNs < entry.Newest.TimestampNs ? 1 : 0;
                DuplicateCount += sample.TimestampNs == entry.Newest.TimestampNs && sample != entry.Newest ? 1 : 0;
                continue;
            }

            if (samples.Starts?.FindNs(_cache.TextOf(index), entries[index].Type, histogram is not null, entry.Newest.TimestampNs, sample.TimestampNs)
                is { } startNs)
            {
                batch.AddStartZero(entry.Handle, startNs, sample.TimestampNs, StartTimes.EncodeZeroOf(histogram));
            }

            entry.Newest = sample;
            entry.IsTracked |= isTracked;
            if (histogram is null)
            {
                batch.Add(entry.Handle, sample.TimestampNs, value);
            }
            else
            {
                batch.AddHistogram(entry.Handle, sample.TimestampNs, histogram);
            }
        }
    }

    /// <summary>Stores the exemplars of a successful scrape.</summary>
    public void AddExemplars(ScrapedSamples samples, TimeSeriesDatabase database)
    {
        foreach ((int entry, byte[] labels, long timestampNs, double value) in samples.Exemplars)
        {
            if (_cache.Entries[entry].Owner != SeriesCache.Entry.Rejected)
            {
                LabelSet series = _exemplarSeries.TryGetValue(entry, out LabelSet? known) ? known : _exemplarSeries[entry] = LabelsOf(entry, samples.Labeler);
                database.Exemplars.Add(series.Canonical, labels, timestampNs, value);
            }
        }
    }

    /// <summary>Adds a marker for each series that the last stored scrape had, and this one lacks, unless the series has a later sample.</summary>
    /// <param name="timestampNs">The time of the markers.</param>
    /// <param name="batch">The batch.</param>
    /// <param name="continued">The series that another target has written since; null if none.</param>
    public void AddMarkers(long timestampNs, WriteBatch batch, IEnumerable<LabelSet>? continued)
    {
        _cache.End(_known);
        HashSet<SeriesHandle>? spared = continued is not null ? [.. continued.Select(HandleOf).OfType<SeriesHandle>()] : _inherited.Count > 0 ? [] : null;
        foreach (ref SeriesCache.Entry entry in _cache.Entries)
        {
            if (entry.IsTracked || (entry.IsScraped && entry.Newest.Blocks(timestampNs, timestampNs)))
            {
                spared?.Add(entry.Handle);
            }
            else if (entry.IsLive && !entry.Newest.Blocks(timestampNs, timestampNs) && spared?.Add(entry.Handle) != false)
            {
                entry.Newest = NewestSample.Of(timestampNs, StalenessMarker.Value);
                batch.AddIfAbsent(entry.Handle, timestampNs, StalenessMarker.Value);
            }
        }

        foreach (FormerSeries series in _inherited.Values)
        {
            if (series.IsLive && !series.Newest.Blocks(timestampNs, timestampNs) && HandleOf(series.Labels) is { } handle && !spared!.Contains(handle))
            {
                batch.AddIfAbsent(handle, timestampNs, StalenessMarker.Value);
            }
        }
    }

    /// <summary>Ends a scrape.</summary>
    /// <param name="isStored">False if the batch may have been lost, so that the next scrape repeats its markers, and may repeat its samples.</param>
    public void End(bool isStored)
    {
        _cache.End(_known);
        foreach (ref SeriesCache.Entry entry in _cache.Entries)
        {
            if (!isStored && entry.IsScraped)
            {
                entry.Newest = entry.Newest with { TimestampNs = entry.Newest.TimestampNs - 1 };
            }

            (entry.IsLive, entry.IsScraped, entry.IsTracked) = (entry.IsTracked || (entry.IsLive && !isStored), false, false);
        }

        if (isStored && _inherited.Count > 0)
        {
            _inherited.Clear();
            _inherited.TrimExcess();
        }
    }

    private bool AreKnown(IAppender appender) =>
        appender.AreKnown([.. _cache.Entries.ToArray().Where((entry, index) => entry.Owner == index).Select(entry => entry.Handle)]);

    private SeriesHandle? HandleOf(LabelSet series) =>
        _appender!.TryAdmit(series.Canonical, SeriesPriority.Ordinary, out SeriesHandle handle, out _) ? handle : null;

    private LabelSet LabelsOf(int entry, SeriesLabeler labeler) => labeler.LabelsOf(_cache.TextOf(entry), isStrict: false, _cache.Entries[entry].Type)!;

    private IEnumerable<FormerSeries> ListCached(bool isLiveOnly)
    {
        SeriesLabeler? labeler = _job is null ? null : new SeriesLabeler(_job, target);
        return Enumerable.Range(0, _known).Where(entry => isLiveOnly ? _cache.Entries[entry].IsLive : _cache.Entries[entry].Owner == entry)
            .Select(entry => new FormerSeries(LabelsOf(entry, labeler!), _cache.Entries[entry].Newest, _cache.Entries[entry].IsLive));
    }

    private void DropCache()
    {
        Inherit(ListCached(isLiveOnly: false));
        _exemplarSeries.Clear();
        _reportEntries.Clear();
        (_cache, _known, _used) = (new SeriesCache(), 0, 0);
    }

    // Texts that differ can be one series, by the order of their labels or by relabeling.
    private void Resolve(List<(int Entry, LabelSet Labels)> added)
    {
        if (added.Count == 0)
        {
            return;
        }

        Report.Create(_appender!); // before the target's series can exhaust the tenant's limit
        Span<SeriesCache.Entry> entries = _cache.Entries;
        var owners = new Dictionary<SeriesHandle, int>(entries.Length);
        for (int i = 0; i < _known; i++)
        {
            _ = entries[i].Owner == i && owners.TryAdd(entries[i].Handle, i);
        }

        foreach ((int index, LabelSet labels) in added)
        {
            ref SeriesCache.Entry entry = ref entries[index];
            string? reason = limits.Check(labels);
            if (reason is not null || !_appender!.TryAdmit(labels.Canonical, SeriesPriority.Ordinary, out entry.Handle, out reason))
            {
                entry.Owner = SeriesCache.Entry.Rejected;
                Rejection ??= $"the series {Excerpt(labels.ToString())} is rejected: {reason}";
                continue;
            }

            entry.Owner = owners.TryAdd(entry.Handle, index) ? index : owners[entry.Handle];
            bool isInherited = _inherited.TryGetValue(labels, out FormerSeries former);
            entry.Newest = former.Newest;
            AddedCount += isInherited ? 0 : 1;
            if (Report.Contains(labels))
            {
                _reportEntries.Add(entry.Owner);
            }
        }

        static string Excerpt(string text) => text.Length <= MaxExcerptLength ? text : text[..MaxExcerptLength] + "...";
    }
}
