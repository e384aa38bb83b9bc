using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Relabeling;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The recent start times in one scrape. Labels are parsed only if a series may need its zero. Not thread-safe.</summary>
/// <param name="labeler">Parses series texts.</param>
/// <param name="oldestNs">The oldest accepted timestamp.</param>
internal sealed class ScrapedStarts(SeriesLabeler labeler, long oldestNs)
{
    private const string Created = "_created";

    private readonly Queue<(byte[] Series, long StartMs)> _unparsed = [];
    private readonly Dictionary<LabelSet, long> _startsMs = [];
    private long _latestNs = long.MinValue;

    /// <summary>True if the name of a counter's family includes <c>_total</c>, as in protobuf.</summary>
    public bool HasWholeCounterNames { private get; set; }

    /// <summary>Adds the start time of a metric, given the text and the timestamp of its <c>_created</c> series.</summary>
    public void Add(ReadOnlySpan<byte> series, long startMs, long timestampNs)
    {
        if (StartTimes.IsRecent(startMs, Timestamps.ToMilliseconds(timestampNs)) && Timestamps.FromMilliseconds(startMs) >= oldestNs)
        {
            _unparsed.Enqueue((series.ToArray(), startMs));
            _latestNs = Math.Max(_latestNs, Timestamps.FromMilliseconds(startMs));
        }
    }

    /// <summary>Returns the start time of a cumulative series, if it has started since its previous sample.</summary>
    /// <param name="series">Its text.</param>
    /// <param name="type">The type of its family.</param>
    /// <param name="isNative">True for a native histogram.</param>
    /// <param name="previousNs">The time of its previous sample.</param>
    /// <param name="timestampNs">The time of its sample in this scrape.</param>
    public long? FindNs(ReadOnlySpan<byte> series, MetricType type, bool isNative, long previousNs, long timestampNs)
    {
        if (previousNs >= _latestNs)
        {
            return null;
        }

        while (_unparsed.TryDequeue(out (byte[] Series, long StartMs) start))
        {
            if (TryParse(start.Series) is { } created)
            {
                _startsMs.TryAdd(LabelMaps.ToSet(created), start.StartMs);
            }
        }

        if (TryParse(series) is not { } labels || (isNative ? labels[LabelNames.MetricName] : TakeFamily(labels, type)) is not { } family)
        {
            return null;
        }

        labels[LabelNames.MetricName] = family + Created;
        long startMs = _startsMs.GetValueOrDefault(LabelMaps.ToSet(labels));
        long startNs = Timestamps.FromMilliseconds(startMs);
        return startNs > previousNs && StartTimes.IsRecent(startMs, Timestamps.ToMilliseconds(timestampNs)) ? startNs : null;
    }

    // Also removes the bound of a bucket. Null for a series that is not cumulative.
    private string? TakeFamily(Dictionary<string, string> labels, MetricType type)
    {
        string name = labels[LabelNames.MetricName];
        int end = Math.Max(name.LastIndexOf('_'), 0);
        return (type, name[end..]) switch
        {
            (MetricType.Counter, "_total") when !HasWholeCounterNames => name[..end],
            (MetricType.Counter, _) => name,
            (MetricType.Histogram or MetricType.Summary, "_count" or "_sum") => name[..end],
            (MetricType.Histogram, "_bucket") when labels.Remove("le") => name[..end],
            _ => null,
        };
    }

    private Dictionary<string, string>? TryParse(ReadOnlySpan<byte> series)
    {
        try
        {
            return labeler.Parse(series, isStrict: false, MetricType.Unknown).Where(label => label.Value.Length > 0).ToDictionary();
        }
        catch (FormatException)
        {
            return null; // relabeling may still make the series valid
        }
    }
}
