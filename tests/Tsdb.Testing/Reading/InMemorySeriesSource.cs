using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Testing.Reading;

/// <summary>An in-memory series source that returns series in label order. Once all samples are added, cursors may be read concurrently.</summary>
internal sealed class InMemorySeriesSource : ISeriesSource
{
    private readonly SortedDictionary<LabelSet, InMemorySeries> _series = [];
    private int _openCursors;

    /// <summary>The number of cursors not yet disposed; must be 0 after a query.</summary>
    public int OpenCursors => _openCursors;

    /// <summary>Called each time a cursor advances to the next series.</summary>
    public Action BeforeEachSeries { get; set; } = static () => { };

    /// <summary>The number of series.</summary>
    public int Count => _series.Count;

    /// <summary>Every series, in label order.</summary>
    public IReadOnlyCollection<InMemorySeries> All => _series.Values;

    /// <summary>Gets or creates the series with these labels.</summary>
    public InMemorySeries Series(LabelSet labels)
    {
        if (!_series.TryGetValue(labels, out InMemorySeries? series))
        {
            series = new InMemorySeries(labels);
            _series.Add(labels, series);
        }

        return series;
    }

    /// <summary>Adds samples at multiples of a step, starting at time 0.</summary>
    public InMemorySeriesSource Add(LabelSet labels, long stepMs, params double[] values)
    {
        for (int i = 0; i < values.Length; i++)
        {
            Series(labels).Append(i * stepMs * 1_000_000, values[i]);
        }

        return this;
    }

    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken) => Open([.. Matching(selection)], selection.Range);

    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Queries do not list label names.");

    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
        [.. Matching(selection).Select(series => series.Labels[labelName]).Where(value => value.Length > 0).Distinct().Order(StringComparer.Ordinal)];

    internal ISeriesCursor Open(IReadOnlyList<InMemorySeries> series, TimeRange range)
    {
        Interlocked.Increment(ref _openCursors);
        return new InMemoryCursor(this, series, range);
    }

    internal void Close() => Interlocked.Decrement(ref _openCursors);

    private IEnumerable<InMemorySeries> Matching(SeriesSelection selection) => _series.Values.Where(series =>
        selection.Matchers.All(matcher => matcher.Matches(CanonicalLabels.ValueOf(series.Labels.Canonical, matcher.NameUtf8.Span))));
}
