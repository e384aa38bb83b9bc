using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Statistics;

/// <summary>
/// Apportions block bytes among tenants by the size of their chunks. Deleted and expired chunks are charged to no tenant, even before their space is reclaimed.
/// Thread-safe.
/// </summary>
/// <remarks>Scanning a block's rows is slow, so results are cached: permanently if nothing is masked, otherwise for 1 h or until the next deletion.</remarks>
internal sealed class BlockShares(PublishedBlocks published, SampleMasks masks, TombstoneStore tombstones, TimeProvider time)
{
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromHours(1);

    private readonly ConditionalWeakTable<Block, CachedShares> _cache = [];

    /// <summary>A tenant's share of all blocks, including rollups.</summary>
    public long BytesOf(TenantId tenant) => BytesOf(tenant, published.Samples, masks) + BytesOf(tenant, published.Rollups.Blocks, published.Rollups.Deletions);

    private static Dictionary<TenantId, long> Divide(Block block, ISeriesMask? mask)
    {
        var rows = new TenantRows(block);
        var chunkBytes = new Dictionary<TenantId, double>();
        double allBytes = 0;
        for (uint row = 0; row < (uint)block.SeriesCount && rows.OwnerOf(row) is { } owner; row++)
        {
            HiddenTimes? hidden = mask?.Of(row);
            ref double bytes = ref CollectionsMarshal.GetValueRefOrAddDefault(chunkBytes, owner, out _);
            ChunkEntryReader entries = block.ChunkEntriesOf(row);
            while (entries.TryRead(out ChunkEntry entry))
            {
                double ownBytes = (double)entry.FrameBytes * entry.Column.Count / entry.FrameSampleCount;
                allBytes += ownBytes;
                bytes += hidden?.Covers(entry.Range) == true ? 0 : ownBytes;
            }
        }

        block.ConfirmIndex();
        return chunkBytes.ToDictionary(share => share.Key, share => (long)(share.Value / allBytes * block.Meta.SizeBytes));
    }

    private long BytesOf(TenantId tenant, BlockSet blocks, SampleMasks hidden)
    {
        var held = new List<Block>();
        blocks.Hold(TimeRange.All, held);
        try
        {
            return held.Sum(block => SharesOf(block, hidden.Of(block)).GetValueOrDefault(tenant));
        }
        finally
        {
            held.ForEach(block => block.Release());
        }
    }

    private Dictionary<TenantId, long> SharesOf(Block block, ISeriesMask? mask)
    {
        SequenceNumber? deletions = mask is null ? null : tombstones.Last;
        if (!_cache.TryGetValue(block, out CachedShares? known) || known.Deletions != deletions
            || (mask is not null && time.GetElapsedTime(known.Since) > CacheLifetime))
        {
            known = new CachedShares(Divide(block, mask), deletions, time.GetTimestamp());
            _cache.AddOrUpdate(block, known);
        }

        return known.Shares;
    }

    private sealed record CachedShares(Dictionary<TenantId, long> Shares, SequenceNumber? Deletions, long Since);
}
