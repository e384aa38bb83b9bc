using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Writes a zero sample where a cumulative series begins: at its start time, or at a later export that lacked it. Not thread-safe; reused.</summary>
/// <param name="sink">Receives the zeros.</param>
/// <param name="starts">The start times already handled.</param>
/// <param name="creator">Builds labels.</param>
/// <param name="stored">Checks for samples since the start time, which a zero would overwrite or turn into a counter reset.</param>
/// <param name="exports">The earlier exports of each resource.</param>
internal sealed class PointStarts(SampleSink sink, StartTimes starts, SeriesCreator creator, StoredTotals stored, SenderExports exports)
{
    private readonly List<(SenderExports.Sender Sender, long NewestMs)> _senders = []; // of the request
    private SenderExports.Sender? _sender;
    private bool _followsFailure;

    /// <summary>True if the series of the current point were not cached, as new ones are not.</summary>
    public bool IsUncached { private get; set; }

    /// <summary>Begins a request.</summary>
    public void Begin() => _senders.Clear();

    /// <summary>Begins the points of a resource.</summary>
    public void BeginResource(ReadOnlySpan<byte> resource) => _followsFailure = (_sender = exports.Of(sink.Tenant, resource)).Begin();

    /// <summary>Ends them, with the time of the newest.</summary>
    public void EndResource(long newestMs) => _senders.Add((_sender!, newestMs));

    /// <summary>Records that the request was stored.</summary>
    public void Finish() => _senders.ForEach(entry => entry.Sender.Finish(entry.NewestMs));

    /// <summary>Handles the start time of a cumulative point.</summary>
    /// <param name="context">The metric.</param>
    /// <param name="point">The point.</param>
    /// <param name="attributeTag">The tag of its attributes.</param>
    /// <param name="series">Its series. Of a summary, count and sum come first.</param>
    /// <param name="histogram">Its value, if that is a native histogram.</param>
    public void Take(
        in MetricContext context, in PointFields point, uint attributeTag, scoped ReadOnlySpan<SeriesHandle> series, IntegerHistogram? histogram = null)
    {
        ReadOnlySpan<SeriesHandle> totals = context.Metric.Kind == MetricKind.Summary ? series[..2] : series;
        int first = totals[0].IsStored() ? 0 : totals.IndexOfAnyExcept(NoSeries.Dropped);
        if (context.Metric.Kind is MetricKind.Gauge or MetricKind.UpDownCounter
            || point.IsStale
            || first < 0
            || ZeroTimeOf(point, series[first]) is not { } zeroMs
            || !creator.TryBegin(context, point.Attributes, attributeTag)
            || creator.BuildLabels(series.Length > 1 ? "_count"u8 : [], [], "", out ReadOnlySpan<byte> labels) != SeriesFault.None)
        {
            return;
        }

        if (sink.Router is { } router)
        {
            byte[] operation = DeferredPoints.OfStart(point.StartMs, zeroMs, point.TimeMs, histogram);
            foreach (SeriesHandle total in totals)
            {
                if (total.IsStored())
                {
                    router.Defer(sink.Batch, total, operation);
                }
            }

            starts.Remember(series[first], point.StartMs);
        }
        else if (sink.Relabel(ref labels) != SeriesFault.None
            || labels.IsEmpty // without the count, it is not known whether a zero would be a reset
            || stored.HasAny(LabelSet.FromTrusted(labels), point.StartMs, point.TimeMs, isHistogram: histogram is not null))
        {
            starts.Remember(series[first], point.StartMs);
        }
        else
        {
            foreach (SeriesHandle total in totals)
            {
                sink.AddStart(total, zeroMs, point.TimeMs, histogram);
            }
        }
    }

    // Looking for samples since an old start time is too slow for every point, so only a series that may be new is considered.
    private long? ZeroTimeOf(in PointFields point, SeriesHandle series)
    {
        bool isRecent = sink.IsNewStart(series, point.StartMs, point.TimeMs);
        if (!isRecent && (!(IsUncached || _followsFailure) || point.StartMs <= 0 || point.StartMs >= point.TimeMs || starts.IsKnown(series, point.StartMs)))
        {
            return null;
        }

        (long beforeMs, bool isWhole) = _sender!.Before(point.TimeMs);
        return isRecent || isWhole ? Math.Max(Math.Max(point.StartMs, beforeMs), point.TimeMs - SampleSink.MaxStartAgeMs) : null;
    }
}
