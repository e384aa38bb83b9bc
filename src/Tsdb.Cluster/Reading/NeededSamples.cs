using Google.Protobuf;
using Tsdb.Cluster.Following;
using Tsdb.Model.Reading;

namespace Tsdb.Cluster.Reading;

/// <summary>Reduces the samples of each series to the ends, the values or the summaries that a coordinator needs. Not thread-safe.</summary>
/// <param name="selection">The coordinator's selection.</param>
/// <param name="isTyped">True for the typed namespace. The histograms of the other one are never reduced.</param>
internal sealed class NeededSamples(SeriesSelection selection, bool isTyped)
{
    private const int MaxBuffered = 1 << 16; // beyond it, the surplus of the storage engine's whole chunks is negligible
    private const int ExaminedPerItem = 1 << 10;

    private readonly WindowSummarizer? _summarizer =
        selection.SummaryStepNs > 0 ? new WindowSummarizer(selection.SummaryStepNs, selection.SummarizesOnlyIntegers) : null;

    private readonly List<PageItem> _items = [];
    private long[] _timesNs = [];
    private double[] _values = [];

    /// <summary>Returns the items of a cursor's current series.</summary>
    public IEnumerable<PageItem> Of(ISeriesCursor cursor)
    {
        if (isTyped)
        {
            return selection.ValueFilter is { } filter ? Matching(cursor.Histograms, filter) : EndsOf(SeriesPages.OpaqueOf(cursor));
        }

        IEnumerable<PageItem> floats = selection.ValueFilter is null && _summarizer is null ? FloatsOf(cursor) : Reduce(cursor.Columns);
        return floats.Concat(SeriesPages.OpaqueOf(cursor));
    }

    private static IEnumerable<PageItem> Matching(IHistogramReader values, ValueFilter filter)
    {
        for (long count = 1; values.MoveNext(); count++)
        {
            if (filter.Contains(values.Encoded))
            {
                yield return new PageItem(values.TimestampNs, 0, ByteString.CopyFrom(values.Encoded));
            }

            if (count % ExaminedPerItem == 0)
            {
                yield return new PageItem { ExaminedCount = ExaminedPerItem };
            }
        }
    }

    private IEnumerable<PageItem> FloatsOf(ISeriesCursor cursor) => selection.Ends is null
        ? SeriesPages.FloatsOf(cursor)
        : EndsOf(cursor.Columns.ReadSamples().Select(sample => new PageItem(sample.TimestampNs, sample.Value)));

    private IEnumerable<PageItem> EndsOf(IEnumerable<PageItem> items) => selection.Ends switch
    {
        { FromEnd: false, Count: int count } => items.Take(count),
        { Count: <= MaxBuffered and int count } => items.TakeLast(count),
        _ => items,
    };

    private IEnumerable<PageItem> Reduce(IColumnReader column)
    {
        for (bool hasRun = true; hasRun;)
        {
            _items.Clear();
            hasRun = column.MoveNext();
            if (hasRun)
            {
                ReduceRun(column);
            }
            else
            {
                _summarizer?.Flush(_items);
            }

            foreach (PageItem item in _items)
            {
                yield return item;
            }
        }
    }

    private void ReduceRun(IColumnReader column)
    {
        ColumnRun run = column.Current;
        ValueFilter? filter = selection.ValueFilter;
        if (filter is null ? _summarizer!.TryAdd(run, _items) : run.Statistics is { } known && !filter.Overlaps(known.Min, known.Max))
        {
            return;
        }

        if (_values.Length < run.Count)
        {
            (_timesNs, _values) = (new long[run.Count], new double[run.Count]);
        }

        column.Read(_timesNs, _values);
        for (int i = 0; i < run.Count; i++)
        {
            if (filter is null)
            {
                _summarizer!.Add(_timesNs[i], _values[i], _items);
            }
            else if (filter.Contains(_values[i]))
            {
                _items.Add(new PageItem(_timesNs[i], _values[i]));
            }
        }

        _items.Add(new PageItem { ExaminedCount = run.Count });
    }
}
