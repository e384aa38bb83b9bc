using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Deletion;

/// <summary>The samples of one block that are hidden by tombstones up to a sequence number. Immutable.</summary>
/// <param name="Through">The last tombstone evaluated.</param>
/// <param name="Matching">The tombstones that hide samples of the block.</param>
/// <param name="Rows">The mask of tombstones with matchers or without a shard set.</param>
/// <param name="Shards">The mask of tombstones for whole virtual shards.</param>
internal sealed record BlockDeletions(SequenceNumber Through, ImmutableList<Tombstone> Matching, RowMask Rows, ShardMask Shards)
{
    /// <summary>The combined mask; null if nothing is hidden.</summary>
    public ISeriesMask? Mask => SampleMasks.Join(Rows.IsEmpty ? null : Rows, Shards.IsEmpty ? null : Shards);

    /// <summary>The initial state of a block. Tombstones older than its last write, or applied when it was written, do not affect it.</summary>
    /// <remarks>It has the deletions that came with the block, which are not listed in <see cref="Matching"/>.</remarks>
    public static BlockDeletions Of(Block block)
    {
        var none = new BlockDeletions(block.Meta.DeletionsThrough, [], RowMask.Empty, ShardMask.Empty);
        return block.Meta.Deletions.Count == 0 ? none : none.Apply(block.Meta.Deletions, block) with { Matching = [] };
    }

    /// <summary>Returns a copy with all later tombstones applied.</summary>
    /// <param name="all">All tombstones; at least one must be later than <see cref="Through"/>.</param>
    /// <param name="block">The block, held by the caller.</param>
    public BlockDeletions With(ImmutableArray<Tombstone> all, Block block) =>
        Apply(all.Where(tombstone => tombstone.Sequence > Through), block) with { Through = all[^1].Sequence };

    private BlockDeletions Apply(IEnumerable<Tombstone> tombstones, Block block)
    {
        var hidden = new Dictionary<uint, HiddenTimes>();
        ImmutableList<Tombstone> matching = Matching;
        ShardMask shards = Shards;
        foreach (Tombstone tombstone in tombstones)
        {
            TimeRange range = RangeIn(block.Meta, tombstone.Range);
            ReadOnlySpan<uint> rows = range.Overlaps(block.Meta.Range) ? FindRows(tombstone, range, block) : [];
            if (rows.IsEmpty)
            {
                continue;
            }

            matching = matching.Add(tombstone);
            if (tombstone is { Shards: not null, Matchers.Count: 0 })
            {
                shards = shards.With(rows, block.SeriesCount, range);
            }
            else
            {
                Hide(rows, HiddenTimes.Of(range), hidden);
            }
        }

        block.ConfirmIndex();
        return new BlockDeletions(Through, matching, Rows.With(hidden), shards);
    }

    // A rollup is timestamped at the start of its interval, and is deleted if any sample in the interval is.
    private static TimeRange RangeIn(BlockMeta block, TimeRange samples) => block.RollupNs == 0
        ? samples
        : new TimeRange(Timestamps.AddSaturating(samples.MinTimeNs, -block.RollupNs), Timestamps.AddSaturating(samples.MaxTimeNs, -1));

    // The rows that lose samples, in any order.
    private static ReadOnlySpan<uint> FindRows(Tombstone tombstone, TimeRange range, Block block)
    {
        var rows = new PostingBuffer();
        if (block.Meta.RollupNs > 0)
        {
            // The shard section of a rollup block cannot be used: its hashes include the column label.
            SeriesSelector.Select(block, [.. tombstone.Matchers, RollupLabel.SeriesRows], rows);
            ShardFilter.Apply(new RollupIndex(block), tombstone.Shards, rows);
        }
        else if (tombstone is { Shards: { } shards, Matchers.Count: 0 })
        {
            foreach (VirtualShard shard in Enumerable.Range(0, VirtualShard.Count).Select(number => new VirtualShard((ushort)number)).Where(shards.Contains))
            {
                block.CopyVirtualShard(shard, rows);
            }
        }
        else
        {
            SeriesSelector.Select(block, tombstone.Matchers, rows);
            ShardFilter.Apply(block, tombstone.Shards, rows);
        }

        Span<uint> found = rows.GetWritableItems();
        int kept = 0;
        foreach (uint row in found)
        {
            if (HasSamples(block, row, range))
            {
                found[kept++] = row;
            }
        }

        return found[..kept];
    }

    private static void Hide(ReadOnlySpan<uint> rows, HiddenTimes times, Dictionary<uint, HiddenTimes> hidden)
    {
        foreach (uint row in rows)
        {
            ref HiddenTimes? known = ref CollectionsMarshal.GetValueRefOrAddDefault(hidden, row, out _);
            known = HiddenTimes.Union(known, times);
        }
    }

    private static bool HasSamples(Block block, uint row, TimeRange range)
    {
        ChunkEntryReader entries = block.ChunkEntriesOf(row);
        while (entries.TryRead(out ChunkEntry entry))
        {
            if (entry.Range.Overlaps(range))
            {
                return true;
            }
        }

        return false;
    }
}
