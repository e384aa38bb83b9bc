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
    private const int MaxSelectors = 1000; // only the latest are kept: each is re-evaluated on every call

    private readonly Lock _gate = new();
    private List<Deleted> _selectors = [.. known.TakeLast(MaxSelectors).Select(tombstone => Deleted.Now(tombstone.ToSelection(), shards))]; // guarded by _gate
    private long _deletions = known.Count();

    /// <summary>The number of selectors so far.</summary>
    public long Deletions => Volatile.Read(ref _deletions);

    /// <summary>Records that samples matching a selector were deleted.</summary>
    public void Add(SeriesSelection selector)
    {
        lock (_gate)
        {
            _selectors = [.. _selectors.TakeLast(MaxSelectors - 1), Deleted.Now(selector, shards)];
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

        HashSet<uint>[] found = Array.ConvertAll(shards, _ => new HashSet<uint>());
        var matches = new PostingBuffer();
        foreach ((SeriesSelection selector, uint[] limits) in selectors)
        {
            for (int shard = 0; shard < shards.Length; shard++)
            {
                SeriesSelector.Select(shards[shard].Series, selector.Matchers, matches, cancellationToken);
                matches.TruncateAt(limits[shard]);
                ShardFilter.Apply(shards[shard].Series, selector.Shards, matches, cancellationToken);
                found[shard].UnionWith(matches.Items.ToArray());
            }
        }

        foreach ((SeriesSelection selector, _) in found.Any(slots => slots.Count > 0) ? selectors : [])
        {
            source.RemoveSlots(selector with { Range = TimeRange.All }, found, cancellationToken);
        }

        return found;
    }

    /// <param name="Selector">What was deleted.</param>
    /// <param name="Limits">By shard, the first slot of the later series. Such a one has no samples yet while its first write is parsed.</param>
    private sealed record Deleted(SeriesSelection Selector, uint[] Limits)
    {
        public static Deleted Now(SeriesSelection selector, Shard[] shards) => new(selector, Array.ConvertAll(shards, shard => shard.Series.SeriesLimit));
    }
}
