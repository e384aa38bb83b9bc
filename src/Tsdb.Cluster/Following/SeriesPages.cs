using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Writing;

namespace Tsdb.Cluster.Following;

/// <summary>Transfers the samples of a selection between nodes.</summary>
internal static class SeriesPages
{
    private const int PageBytes = 1 << 20;
    private const int SampleBytes = sizeof(long) + sizeof(double);
    private const int SummaryBytes = 3 * SampleBytes;
    private const int MaxFloatsPerItem = 4096; // bounds the excess of a page

    /// <summary>Reads a selection in pages; a long series spans several.</summary>
    /// <exception cref="Model.Errors.CorruptionException">Some of the samples are corrupt.</exception>
    public static IEnumerable<SeriesPage> Read(ISeriesSource source, SeriesSelection selection, CancellationToken cancellationToken)
    {
        using ISeriesCursor cursor = source.Select(selection with { AsWritten = true }, cancellationToken);
        foreach ((SeriesPage page, _) in Read(cursor, series => FloatsOf(series).Concat(OpaqueOf(series))))
        {
            yield return page;
        }
    }

    /// <summary>Reads the series of a cursor in pages: those that have items, or the labels of all. There is at least one page.</summary>
    /// <param name="cursor">The series.</param>
    /// <param name="itemsOf">Returns the items of the current series, floats and summaries first; null to read only labels.</param>
    public static IEnumerable<(SeriesPage Page, bool IsLast)> Read(ISeriesCursor cursor, Func<ISeriesCursor, IEnumerable<PageItem>>? itemsOf)
    {
        var page = new SeriesPage();
        int bytes = 0;
        while (cursor.MoveNext())
        {
            SeriesSamples? series = itemsOf is null ? Begin() : null;
            foreach (PageItem item in itemsOf?.Invoke(cursor) ?? [])
            {
                if (bytes >= PageBytes)
                {
                    yield return (page, false);
                    (page, series, bytes) = (new SeriesPage(), null, 0);
                }

                int added = item.ExaminedCount > 0 ? item.ExaminedCount : Add(series ??= Begin(), item);
                bytes += added; // after Begin, which also counts
            }

            if (bytes >= PageBytes)
            {
                yield return (page, false);
                (page, bytes) = (new SeriesPage(), 0);
            }
        }

        yield return (page, true);

        SeriesSamples Begin()
        {
            var series = new SeriesSamples { Labels = ByteString.CopyFrom(cursor.Labels) };
            page.Series.Add(series);
            bytes += series.Labels.Length;
            return series;
        }
    }

    /// <summary>Returns all floats of a cursor's current series, in runs. An item is valid until the next one is taken.</summary>
    public static IEnumerable<PageItem> FloatsOf(ISeriesCursor cursor)
    {
        (long[] timesNs, double[] values) = ([], []);
        for (IColumnReader column = cursor.Columns; column.MoveNext();)
        {
            int count = column.Current.Count;
            if (values.Length < count)
            {
                (timesNs, values) = (new long[count], new double[count]);
            }

            column.Read(timesNs, values);
            for (int first = 0; first < count; first += MaxFloatsPerItem)
            {
                Range range = first..Math.Min(first + MaxFloatsPerItem, count);
                yield return new PageItem { Floats = new FloatRun(timesNs.AsMemory(range), values.AsMemory(range)) };
            }
        }
    }

    /// <summary>Returns all opaque values of a cursor's current series.</summary>
    public static IEnumerable<PageItem> OpaqueOf(ISeriesCursor cursor)
    {
        IHistogramReader values = cursor.Histograms;
        for (bool isFirst = true; values.MoveNext(); isFirst = false)
        {
            ByteString? preceding = isFirst ? ByteString.CopyFrom(values.Preceding) : null;
            yield return new PageItem(values.TimestampNs, 0, ByteString.CopyFrom(values.Encoded))
            {
                Preceding = preceding,
                ShadowedInteger = values.ShadowedInteger.ToArray(),
            };
        }
    }

    /// <summary>Counts the samples of a selection.</summary>
    public static long Count(ISeriesSource source, SeriesSelection selection, CancellationToken cancellationToken) =>
        Read(source, selection, cancellationToken).Sum(page => (long)CountOf(page));

    /// <summary>Writes a page, and returns its number of samples.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The storage is rejecting writes.</exception>
    public static int Append(SeriesPage page, IAppender appender)
    {
        var batch = new WriteBatch(appender.ShardCount);
        foreach (SeriesSamples series in page.Series)
        {
            SeriesHandle handle = appender.Resolve(series.Labels.Span);
            for (int i = 0; i < series.TimesNs.Count; i++)
            {
                batch.Add(handle, series.TimesNs[i], series.Values[i]);
            }

            for (int i = 0; i < series.HistogramTimesNs.Count; i++)
            {
                if (ShadowedIntegerAt(series, i) is { IsEmpty: false } integer)
                {
                    batch.AddOpaque(handle, series.HistogramTimesNs[i], integer);
                }

                batch.AddHistogram(handle, series.HistogramTimesNs[i], series.Histograms[i].Span);
            }
        }

        appender.Append(batch);
        return CountOf(page);
    }

    /// <summary>Returns the integer beneath one of the opaque values of a series; mostly empty.</summary>
    public static ReadOnlySpan<byte> ShadowedIntegerAt(SeriesSamples series, int index) =>
        index < series.ShadowedIntegers.Count ? series.ShadowedIntegers[index].Span : [];

    private static int CountOf(SeriesPage page) => page.Series.Sum(series => series.TimesNs.Count + series.HistogramTimesNs.Count);

    // Returns about the bytes that the item takes.
    private static int Add(SeriesSamples series, in PageItem item)
    {
        if (item.Summary is { } summary)
        {
            series.Summaries.Add(summary);
            return SummaryBytes;
        }

        if (item.Floats is { } floats)
        {
            series.TimesNs.AddRange(floats.TimesNs.Span);
            series.Values.AddRange(floats.Values.Span);
            return floats.Values.Length * SampleBytes;
        }

        if (item.Opaque is null)
        {
            series.TimesNs.Add(item.TimeNs);
            series.Values.Add(item.Value);
            return SampleBytes;
        }

        if (!item.ShadowedInteger.IsEmpty)
        {
            series.ShadowedIntegers.AddRange(Enumerable.Repeat(ByteString.Empty, series.Histograms.Count - series.ShadowedIntegers.Count));
            series.ShadowedIntegers.Add(ByteString.CopyFrom(item.ShadowedInteger.Span));
        }

        series.HistogramTimesNs.Add(item.TimeNs);
        series.Histograms.Add(item.Opaque);
        series.Preceding = item.Preceding ?? series.Preceding;
        return SampleBytes + item.Opaque.Length + item.ShadowedInteger.Length;
    }
}
