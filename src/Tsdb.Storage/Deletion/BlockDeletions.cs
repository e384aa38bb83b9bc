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
        Apply(Tombstone.After(all, Through), block) with { Through = all[^1].Sequence };

    private BlockDeletions Apply(IReadOnlyList<Tombstone> tombstones, Block block)
    {
        var hidden = new Dictionary<uint, HiddenTimes>();
        var matching = new HashSet<Tombstone>(ReferenceEqualityComparer.Instance);
        ShardMask shards = Shards;

        // A shard mask has a layer for each range, so its tombstones are evaluated one by one.
        foreach (IGrouping<(DeletionTarget Target, TimeRange? Layer), Tombstone> group in tombstones
            .Where(tombstone => RangeOf(tombstone).Overlaps(block.Meta.Range))
            .GroupBy(tombstone => (
                new DeletionTarget(tombstone.Matchers, tombstone.Shards),
                tombstone is { Shards: not null, Matchers.Count: 0 } ? RangeOf(tombstone) : (TimeRange?)null)))
        {
            var times = HiddenTimes.Of([.. group.Select(RangeOf)]);
            PostingBuffer rows = FindRows(group.Key.Target, block);
            if (KeepAffected(rows, times, block, needsAllChunks: group.Count() > 1) is not { } affected)
            {
                continue;
            }

            matching.UnionWith(group.Where(tombstone => affected.Overlaps(RangeOf(tombstone))));
            if (group.Key.Layer is { } range)
            {
                shards = shards.With(rows.Items, block.SeriesCount, range);
            }
            else
            {
                Hide(rows.Items, times, hidden);
            }
        }

        block.ConfirmIndex();
        return new BlockDeletions(Through, Matching.AddRange(tombstones.Where(matching.Contains)), Rows.With(hidden), shards);

        TimeRange RangeOf(Tombstone tombstone) => RangeIn(block.Meta, tombstone.Range);
    }

    // A rollup is timestamped at the start of its interval, and is deleted if any sample in the interval is.
    private static TimeRange RangeIn(BlockMeta block, TimeRange samples) => block.RollupNs == 0
        ? samples
        : new TimeRange(Timestamps.AddSaturating(samples.MinTimeNs, -block.RollupNs), Timestamps.AddSaturating(samples.MaxTimeNs, -1));

    // The selected rows, in any order.
    private static PostingBuffer FindRows(DeletionTarget target, Block block)
    {
        var rows = new PostingBuffer();
        if (block.Meta.RollupNs > 0)
        {
            // The shard section of a rollup block cannot be used: its hashes include the column label.
            SeriesSelector.Select(block, [.. target.Matchers, RollupLabel.SeriesRows], rows);
            ShardFilter.Apply(new RollupIndex(block), target.Shards, rows);
        }
        else if (target is { Shards: { } shards, Matchers.Count: 0 })
        {
            var placed = new BlockShards(block, shards.Placement);
            foreach (VirtualShard shard in shards.Shards)
            {
                placed.Copy(shard, rows);
            }
        }
        else
        {
            SeriesSelector.Select(block, target.Matchers, rows);
            ShardFilter.Apply(block, target.Shards, rows);
        }

        return rows;
    }

    // Keeps the rows that lose samples, and returns the times of the chunks that do; null if there are none.
    private static HiddenTimes? KeepAffected(PostingBuffer rows, HiddenTimes times, Block block, bool needsAllChunks)
    {
        HiddenTimes? affected = null;
        Span<uint> found = rows.GetWritableItems();
        int kept = 0;
        foreach (uint row in found)
        {
            bool isAffected = false;
            ChunkEntryReader entries = block.ChunkEntriesOf(row);
            while ((needsAllChunks || !isAffected) && entries.TryRead(out ChunkEntry entry))
            {
                if (times.Overlaps(entry.Range))
                {
                    isAffected = true;
                    affected = affected is null ? HiddenTimes.Of(entry.Range) : needsAllChunks ? affected.With(HiddenTimes.Of(entry.Range)) : affected;
                }
            }

            if (isAffected)
            {
                found[kept++] = row;
            }
        }

        rows.Truncate(kept);
        return affected;
    }

    // Rows that shared their hidden times go on sharing them.
    private void Hide(ReadOnlySpan<uint> rows, HiddenTimes times, Dictionary<uint, HiddenTimes> hidden)
    {
        Dictionary<HiddenTimes, HiddenTimes> unions = [];
        foreach (uint row in rows)
        {
            ref HiddenTimes? known = ref CollectionsMarshal.GetValueRefOrAddDefault(hidden, row, out _);
            known = (known ?? Rows.Of(row)) is { } before ? CollectionsMarshal.GetValueRefOrAddDefault(unions, before, out _) ??= before.With(times) : times;
        }
    }
}
