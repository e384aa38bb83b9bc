using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Exemplars;

/// <summary>The latest exemplars of all tenants: a new one evicts the oldest of the tenant that has the most. Thread-safe.</summary>
/// <param name="state">Holds them.</param>
/// <param name="maxCount">The maximum number; 0 keeps none.</param>
/// <param name="oldestKeptNs">Returns the retention cutoff for reads and writes.</param>
/// <param name="oldestRetainedNs">Returns the cutoff for removal, which is earlier during the grace period of a shortened retention.</param>
internal sealed class ExemplarStore(StateLog state, int maxCount, Func<long> oldestKeptNs, Func<long> oldestRetainedNs) : IExemplarStore
{
    /// <summary>The OpenMetrics limit on the total characters in the labels of an exemplar.</summary>
    public const int MaxLabelCharacters = 128;

    private const long MaxBytes = 64L << 20;

    private readonly StateTable _table = state.TableOf(StateKind.Exemplar);

    /// <summary>Returns true if <see cref="Add"/> would keep an exemplar.</summary>
    public bool Accepts(ReadOnlySpan<byte> labels, long timestampNs) =>
        timestampNs >= oldestKeptNs() && maxCount > 0 && CharactersOf(labels) <= MaxLabelCharacters;

    /// <inheritdoc/>
    public bool Add(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value)
    {
        bool isAccepted = Accepts(labels, timestampNs);
        state.Write(isAccepted ? Additions(ExemplarFile.RecordOf(series, labels, timestampNs, value)) : []);
        return isAccepted;
    }

    /// <summary>Returns the records that add an exemplar and evict others. The state log enumerates them under its lock.</summary>
    public IEnumerable<StateRecord> Additions(StateRecord added)
    {
        if (!_table.IsChangedBy(added))
        {
            yield break;
        }

        (int count, long sizeBytes, long oldestNs) = (_table.Records.Count + 1, _table.SizeBytes + StateTable.SizeOf(added), oldestRetainedNs());
        HashSet<StateRecord>? expired = null;
        foreach (StateRecord old in _table.Records.TakeWhile(old => ExemplarFile.Read(old).TimestampNs < oldestNs))
        {
            (expired ??= []).Add(old);
            yield return Remove(old);
        }

        foreach (StateRecord old in IsFull() && count > 1 ? _table.OfLargest(byCount: count > maxCount, added.Tenant).TakeWhile(_ => IsFull()) : [])
        {
            if (expired?.Contains(old) != true)
            {
                yield return Remove(old);
            }
        }

        yield return added;

        bool IsFull() => count > maxCount || sizeBytes > MaxBytes;

        StateRecord Remove(StateRecord old)
        {
            (count, sizeBytes) = (count - 1, sizeBytes - StateTable.SizeOf(old));
            return old.AsRemoval();
        }
    }

    /// <summary>Returns the records that remove the exemplars in a range from the series that match any selector.</summary>
    public IEnumerable<StateRecord> Removals(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, ShardSet? shards) =>
        [.. Find(selectors, range).SelectMany(series => series).Where(record => record.IsIn(shards ?? ShardSet.All)).Select(record => record.AsRemoval())];

    /// <inheritdoc/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => state.SaveAsync(StateKind.Exemplar, cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<SeriesExemplars> Select(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range) =>
    [
        .. from series in Find(selectors, range with { MinTimeNs = Math.Max(range.MinTimeNs, oldestKeptNs()) })
           orderby series.Key
           let found = series.Select(ExemplarFile.Read).Select(one => new Exemplar(LabelSet.FromTrusted(one.Labels.Span), one.TimestampNs, one.Value))
           select new SeriesExemplars(series.Key, [.. found.OrderBy(exemplar => exemplar.TimestampNs)]),
    ];

    // In canonical labels, 0xFF terminates each string and never occurs inside one.
    private static int CharactersOf(ReadOnlySpan<byte> canonical)
    {
        int count = 0;
        foreach (byte unit in canonical)
        {
            count += (unit & 0xC0) != 0x80 && unit != CanonicalLabels.Terminator ? 1 : 0;
        }

        return count;
    }

    private IEnumerable<IGrouping<LabelSet, StateRecord>> Find(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range) =>
        from record in state.List(StateKind.Exemplar)
        let exemplar = ExemplarFile.Read(record)
        where range.Contains(exemplar.TimestampNs) && selectors.Any(selector => SeriesSelector.Matches(selector, exemplar.Series.Span))
        group record by LabelSet.FromTrusted(exemplar.Series.Span);
}
