using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Results;

namespace Tsdb.Query.Caching;

/// <summary>Joins results for consecutive runs of a query's steps into the series of one result. Not thread-safe.</summary>
/// <param name="query">The query, whose budget is charged as for an evaluated result.</param>
internal sealed class StepSplicer(QueryContext query)
{
    private readonly List<Part> _parts = new(3);

    /// <summary>The storage of the joined series' values.</summary>
    public KeptColumns Columns { get; } = new(query.Budget);

    /// <summary>Adds a run of steps.</summary>
    /// <param name="series">Series sorted by labels.</param>
    /// <param name="from">The first step to take from each series.</param>
    /// <param name="to">The step of the query that it becomes.</param>
    /// <param name="count">The number of steps.</param>
    public void Add((LabelSet Labels, KeptColumn Column)[] series, int from, int to, int count) => _parts.Add(new Part(series, from, to, count));

    /// <summary>Returns the series that have a value in any run, sorted by labels.</summary>
    public List<ResultSeries> Join()
    {
        var joined = new List<ResultSeries>();
        SeriesColumn column = query.Columns.Rent(query.QueryGrid.Count);
        while (TakeLowest(column) is { } labels)
        {
            if (!column.Presence.IsEmpty)
            {
                query.Budget.Take(column.Presence.Extent.Count, ResultCollector.BytesPerResult + labels.Canonical.Length + column.HistogramBytes);
                joined.Add(new ResultSeries(labels, Columns.Add(column), Columns, query.QueryGrid));
            }
        }

        query.Columns.Return(column);
        return joined;
    }

    // Copies as many bits at a time as fit both the source word and the destination word.
    private static void AddBits(ReadOnlySpan<ulong> source, int from, Span<ulong> destination, int to, int count)
    {
        while (count > 0)
        {
            int length = Math.Min(count, 64 - Math.Max(from & 63, to & 63));
            destination[to >>> 6] |= ((source[from >>> 6] >>> from) & (ulong.MaxValue >>> (64 - length))) << to;
            (from, to, count) = (from + length, to + length, count - length);
        }
    }

    private static void Copy(Part part, KeptColumn source, SeriesColumn destination)
    {
        int first = Math.Max(part.From, source.Extent.First);
        int count = Math.Min(part.From + part.Count, source.Extent.End) - first;
        if (count <= 0)
        {
            return;
        }

        source.ValuesOf(new StepRange(first, first + count)).CopyTo(destination.Values[(part.To + first - part.From)..]);
        AddBits(source.Presence.Words, part.From, destination.Presence.Words, part.To, part.Count);
        for (int i = 0; source.Histograms is not null && i < part.Count; i++)
        {
            if (source.Histograms[part.From + i] is { } histogram && source.Presence[part.From + i])
            {
                destination.Set(part.To + i, histogram);
            }
        }
    }

    // Fills the column with the next series in label order; null at the end.
    private LabelSet? TakeLowest(SeriesColumn column)
    {
        LabelSet? lowest = null;
        foreach (Part part in _parts)
        {
            lowest = part.NextLabels is { } labels && (lowest is null || labels.CompareTo(lowest) < 0) ? labels : lowest;
        }

        column.Clear();
        foreach (Part part in _parts)
        {
            if (lowest is not null && lowest.Equals(part.NextLabels))
            {
                Copy(part, part.Series[part.Next++].Column, column);
            }
        }

        return lowest;
    }

    private sealed record Part((LabelSet Labels, KeptColumn Column)[] Series, int From, int To, int Count)
    {
        public int Next { get; set; }

        public LabelSet? NextLabels => Next < Series.Length ? Series[Next].Labels : null;
    }
}
