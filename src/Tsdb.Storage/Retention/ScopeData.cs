using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Retention;

/// <summary>Finds out from the indexes whether a retention setting has any data to expire. Safe for concurrent use.</summary>
internal sealed class ScopeData(PublishedBlocks published, Shard[] shards, WalShare share)
{
    /// <summary>Returns true if a scope has a series, or an unreadable block may have one.</summary>
    public bool Exists(RetentionScope scope) => scope switch
    {
        SizeScope => StoredBytes() > share.LimitBytes / 2, // at least half of a limit stays for blocks
        RollupScope rollups => published.Rollups.Blocks.All.Any(block => block.Meta.RollupNs == rollups.ResolutionNs),
        TenantScope tenant => HasSeries(tenant.Tenant, []),
        PolicyScope policy => HasSeries(policy.Tenant, policy.Matchers()),
        _ => shards.Any(shard => shard.Series.Count > 0) || !published.Samples.All.IsEmpty,
    } || published.Sets.Any(set => set.Excluded.Count > 0);

    /// <summary>Returns false if the blocks are too large to have been under a size limit. They can exceed it a little, until the next deletion.</summary>
    public bool MayHaveHad(long maxBytes) => BlockBytes() - maxBytes <= maxBytes / 4;

    private long StoredBytes() => shards.Sum(shard => shard.Memtables.OldestFirst.Sum(memtable => memtable.ArenaBytes)) + BlockBytes();

    private long BlockBytes() => BlockExpiry.MetasOf(published).Sum(ExpiredBlocks.SizeOf);

    // The head comes first, so that a series that is flushed and evicted meanwhile is found in its block.
    private bool HasSeries(TenantId tenant, LabelMatcher[] matchers)
    {
        var rows = new PostingBuffer();
        return shards.Any(shard => Matches(shard.Series)) || published.Sets.Any(AnyMatches);

        bool Matches(ILabelIndex index) => SeriesNamespace.BothOf(tenant).Any(space =>
        {
            SeriesSelector.Select(index, space.Stored(matchers), rows);
            return rows.Count > 0;
        });

        bool AnyMatches(BlockSet set)
        {
            var held = new List<Block>();
            set.Hold(TimeRange.All, held);
            try
            {
                return held.Exists(block => Matches(block) || block.IndexCorruption is not null);
            }
            catch (CorruptionException)
            {
                return true;
            }
            finally
            {
                held.ForEach(block => block.Release());
            }
        }
    }
}
