using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Selecting;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Deletion;

/// <summary>Finds series that are still in the head although all their samples were deleted. Thread-safe.</summary>
/// <remarks>They are evicted like idle series. Until then, series counts exclude them.</remarks>
/// <param name="shards">All shards.</param>
/// <param name="source">Reports which series have samples.</param>
/// <param name="known">The tombstones from previous runs.</param>
internal sealed class DeletedSeries(Shard[] shards, EngineSeriesSource source, IEnumerable<Tombstone> known)
{
    private const int MaxSelectors = 1000; // only the latest are kept: each is re-evaluated on every call, until it has no empty series

    private readonly Lock _gate = new();

    // Distinct, and latest first. Guarded by _gate.
    private List<Deleted> _selectors =
        [.. known.Reverse().Select(tombstone => Deleted.Now(tombstone.ToSelection(), shards)).DistinctBy(deleted => deleted.Target).Take(MaxSelectors)];

    private long _deletions = known.Count();

    /// <summary>The number of selectors so far.</summary>
    public long Deletions => Volatile.Read(ref _deletions);

    /// <summary>Records that samples matching a selector were deleted.</summary>
    public void Add(SeriesSelection selector)
    {
        var added = Deleted.Now(selector, shards);
        lock (_gate)
        {
            _selectors = [added, .. _selectors.Where(earlier => earlier.Target != added.Target).Take(MaxSelectors - 1)];
            Interlocked.Increment(ref _deletions);
        }
    }

    /// <summary>Returns the slots of the fully deleted series, by shard.</summary>
    public HashSet<uint>[] Find(CancellationToken cancellationToken)
    {
        List<Deleted> selectors;
        lock (_gate)
        {
            selectors = _selectors;
        }

        HashSet<uint>[] found = NoSlots(), seen = NoSlots();
        var settled = new HashSet<Deleted>(ReferenceEqualityComparer.Instance);
        foreach (Deleted deleted in selectors)
        {
            HashSet<uint>[] empty = FindEmpty(deleted, seen, cancellationToken);
            for (int shard = 0; shard < shards.Length; shard++)
            {
                found[shard].UnionWith(empty[shard]);
            }

            if (Array.TrueForAll(empty, slots => slots.Count == 0))
            {
                settled.Add(deleted); // a deletion that empties one of its series adds a selector of its own
            }
        }

        lock (_gate)
        {
            _selectors = [.. _selectors.Where(deleted => !settled.Contains(deleted))];
        }

        return found;
    }

    private HashSet<uint>[] NoSlots() => Array.ConvertAll(shards, _ => new HashSet<uint>());

    // Omits the series that were seen under a later selector.
    private HashSet<uint>[] FindEmpty(Deleted deleted, HashSet<uint>[] seen, CancellationToken cancellationToken)
    {
        HashSet<uint>[] empty = NoSlots();
        var matches = new PostingBuffer();
        for (int shard = 0; shard < shards.Length; shard++)
        {
            SeriesSelector.Select(shards[shard].Series, deleted.Target.Matchers, matches, cancellationToken);
            matches.TruncateAt(deleted.Limits[shard]);
            ShardFilter.Apply(shards[shard].Series, deleted.Target.Shards, matches, cancellationToken);
            empty[shard].UnionWith(matches.Items.ToArray().Where(seen[shard].Add));
        }

        if (Array.Exists(empty, slots => slots.Count > 0))
        {
            source.RemoveSlots(new SeriesSelection(deleted.Target.Matchers, TimeRange.All) { Shards = deleted.Target.Shards }, empty, cancellationToken);
        }

        return empty;
    }

    /// <param name="Target">What was deleted.</param>
    /// <param name="Limits">By shard, the first slot of the later series. Such a one has no samples yet while its first write is parsed.</param>
    private sealed record Deleted(DeletionTarget Target, uint[] Limits)
    {
        public static Deleted Now(SeriesSelection selector, Shard[] shards) =>
            new(new DeletionTarget(selector.Matchers, selector.Shards), Array.ConvertAll(shards, shard => shard.Series.SeriesLimit));
    }
}
