using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Exemplars;

/// <summary>A bounded FIFO of exemplars: a new one evicts the oldest. Not thread-safe.</summary>
/// <param name="maxCount">The count limit.</param>
/// <param name="maxBytes">The memory limit.</param>
internal sealed class ExemplarTable(int maxCount, long maxBytes)
{
    private readonly HashSet<StoredExemplar> _known = [];
    private Queue<StoredExemplar> _all = [];
    private long _sizeBytes;

    /// <summary>All exemplars, oldest first.</summary>
    public IReadOnlyCollection<StoredExemplar> All => _all;

    /// <summary>The total number ever added, including evicted ones.</summary>
    public long TotalAdded { get; private set; }

    /// <summary>Adds an exemplar. Returns false for a duplicate.</summary>
    public bool TryAdd(StoredExemplar exemplar)
    {
        if (!_known.Add(exemplar))
        {
            return false;
        }

        _all.Enqueue(exemplar);
        _sizeBytes += exemplar.SizeBytes;
        TotalAdded++;
        while (_all.Count > maxCount || _sizeBytes > maxBytes)
        {
            StoredExemplar oldest = _all.Dequeue();
            _known.Remove(oldest);
            _sizeBytes -= oldest.SizeBytes;
        }

        return true;
    }

    /// <summary>Removes the matching exemplars and returns their count.</summary>
    public int RemoveWhere(Predicate<StoredExemplar> shouldRemove)
    {
        int removed = _known.RemoveWhere(shouldRemove);
        if (removed > 0)
        {
            _all = new Queue<StoredExemplar>(_all.Where(_known.Contains));
            _sizeBytes = _all.Sum(exemplar => (long)exemplar.SizeBytes);
        }

        return removed;
    }

    /// <summary>Returns the exemplars in a range of the series that match any selector, grouped by series and sorted.</summary>
    public IReadOnlyList<SeriesExemplars> Select(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range)
    {
        var found = new SortedDictionary<LabelSet, List<StoredExemplar>>();
        var lists = new Dictionary<byte[], List<StoredExemplar>?>(BytesComparer.Instance); // null for series that do not match
        foreach (StoredExemplar exemplar in _all.Where(exemplar => range.Contains(exemplar.TimestampNs)))
        {
            if (!lists.TryGetValue(exemplar.Series, out List<StoredExemplar>? list))
            {
                if (selectors.Any(selector => Matches(selector, exemplar.Series)))
                {
                    found.Add(LabelSet.FromTrusted(exemplar.Series), list = []);
                }

                lists.Add(exemplar.Series, list);
            }

            list?.Add(exemplar);
        }

        return [.. found.Select(series => new SeriesExemplars(
            series.Key,
            [.. series.Value.OrderBy(exemplar => exemplar.TimestampNs)
                .Select(exemplar => new Exemplar(LabelSet.FromTrusted(exemplar.Labels), exemplar.TimestampNs, exemplar.Value))]))];
    }

    public static bool Matches(IReadOnlyList<LabelMatcher> selector, byte[] series)
    {
        foreach (LabelMatcher matcher in selector)
        {
            if (!matcher.Matches(CanonicalLabels.ValueOf(series, matcher.NameUtf8.Span)))
            {
                return false;
            }
        }

        return true;
    }
}
