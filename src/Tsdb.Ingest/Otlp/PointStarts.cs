using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Writes a zero sample at the start time of a cumulative series. Not thread-safe; reused.</summary>
/// <param name="sink">Receives the zeros.</param>
/// <param name="starts">The start times already handled.</param>
/// <param name="creator">Builds labels.</param>
/// <param name="stored">Checks for samples since the start time, which a zero would overwrite or turn into a counter reset.</param>
internal sealed class PointStarts(SampleSink sink, StartTimes starts, SeriesCreator creator, StoredTotals stored)
{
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
            || !sink.IsNewStart(series[first], point.StartMs, point.TimeMs)
            || !creator.TryBegin(context, point.Attributes, attributeTag)
            || creator.BuildLabels(series.Length > 1 ? "_count"u8 : [], [], "", out ReadOnlySpan<byte> labels) != SeriesFault.None)
        {
            return;
        }

        if (sink.Router is { } router)
        {
            byte[] operation = DeferredPoints.OfStart(point.StartMs, point.TimeMs, histogram);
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
                sink.AddStart(total, point.StartMs, point.TimeMs, histogram);
            }
        }
    }
}
