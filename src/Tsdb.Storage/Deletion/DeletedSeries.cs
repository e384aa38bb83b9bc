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
    private List<SeriesSelection> _selectors = [.. known.Select(tombstone => tombstone.ToSelection()).TakeLast(MaxSelectors)]; // guarded by _gate

    /// <summary>Records that samples matching a selector were deleted.</summary>
    public void Add(SeriesSelection selector)
    {
        lock (_gate)
        {
            _selectors = [.. _selectors.TakeLast(MaxSelectors - 1), selector];
        }
    }

    /// <summary>Returns the slots of the fully deleted series, by shard.</summary>
    public HashSet<uint>[] Find(CancellationToken cancellationToken)
    {
        List<SeriesSelection> selectors;
        lock (_gate)
        {
            selectors = _selectors;
        }

        HashSet<uint>[] found = Array.ConvertAll(shards, _ => new HashSet<uint>());
        var matches = new PostingBuffer();
        foreach (SeriesSelection selector in selectors)
        {
            for (int shard = 0; shard < shards.Length; shard++)
            {
                SeriesSelector.Select(shards[shard].Series, selector.Matchers, matches, cancellationToken);
                ShardFilter.Apply(shards[shard].Series, selector.Shards, matches, cancellationToken);
                found[shard].UnionWith(matches.Items.ToArray());
            }
        }

        foreach (SeriesSelection selector in found.Any(slots => slots.Count > 0) ? selectors : [])
        {
            source.RemoveSlots(selector with { Range = TimeRange.All }, found, cancellationToken);
        }

        return found;
    }
}
