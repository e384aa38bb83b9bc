using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Compaction;

/// <summary>Finds the blocks of which so much is hidden that they are worth writing anew, or not worth keeping. Used by one thread at a time.</summary>
/// <remarks>
/// Going over the rows of a block takes time, so what is found holds until something is deleted, or for an hour: by then retention may hide more.
/// </remarks>
/// <param name="published">The blocks.</param>
/// <param name="masks">Says which of their samples are hidden.</param>
/// <param name="deleted">Says which of these were deleted.</param>
/// <param name="tombstones">The deletions, which are among the reasons of the masks.</param>
/// <param name="time">The clock.</param>
internal sealed class HiddenBlocks(PublishedBlocks published, SampleMasks masks, DeletedSamples deleted, TombstoneStore tombstones, TimeProvider time)
{
    /// <summary>
    /// A block is written anew by itself when this share of its samples is hidden: so of what is written again no more than three times as much stays as
    /// goes.
    /// </summary>
    private const double WorthwhileShare = 0.25;

    private static readonly TimeSpan HoldsFor = TimeSpan.FromHours(1);

    private readonly ConditionalWeakTable<Block, Finding> _found = [];

    /// <summary>The blocks of which every sample is hidden.</summary>
    public IReadOnlyList<Block> Whole() => [.. published.Samples.All.Where(block => HiddenOf(block) == block.Meta.SampleCount)];

    /// <summary>A block of which so much is hidden that it is worth writing anew; null for none.</summary>
    /// <param name="isLeftAlone">Says which blocks are not to be touched.</param>
    public Block? NextWorthwhile(Predicate<Block> isLeftAlone) => All.FirstOrDefault(block =>
        block.Meta.Level > 0 && !isLeftAlone(block) && HiddenOf(block) is > 0 and var hidden && hidden >= WorthwhileShare * block.Meta.SampleCount);

    /// <summary>A block that has deleted samples, and was written before the last deletion that counts; null for none.</summary>
    /// <remarks>By deletions alone: samples that become too old meanwhile would have the block written anew again and again.</remarks>
    /// <param name="last">That deletion.</param>
    /// <param name="isLeftAlone">Says which blocks are not to be touched.</param>
    public Block? NextWithDeleted(SequenceNumber last, Predicate<Block> isLeftAlone) => All.FirstOrDefault(block =>
        block.Meta.DeletionsThrough < last && !isLeftAlone(block) && deleted.MaskOf(block) is not null);

    private IEnumerable<Block> All => published.Sets.SelectMany(set => set.All);

    private long HiddenOf(Block block)
    {
        if ((block.Meta.RollupNs > 0 ? published.Rollups.Deletions : masks).Of(block) is not { } mask)
        {
            return 0;
        }

        if (!_found.TryGetValue(block, out Finding? known) || known.Deletions != tombstones.Last || time.GetElapsedTime(known.Since) > HoldsFor)
        {
            known = new Finding(Count(block, mask), tombstones.Last, time.GetTimestamp());
            _found.AddOrUpdate(block, known);
        }

        return known.HiddenCount;
    }

    private static long Count(Block block, ISeriesMask mask)
    {
        long count = 0;
        for (uint row = 0; row < (uint)block.SeriesCount; row++)
        {
            if (mask.Of(row) is { } hidden)
            {
                ChunkEntryReader entries = block.ChunkEntriesOf(row);
                while (entries.TryRead(out ChunkEntry entry))
                {
                    count += Count(entry, hidden);
                }
            }
        }

        block.ConfirmIndex();
        return count;
    }

    // The samples of a chunk that is hidden in part are counted as if they were spread evenly; at least one of them is not hidden.
    private static long Count(in ChunkEntry entry, HiddenTimes hidden)
    {
        if (hidden.Covers(entry.Range))
        {
            return entry.Column.Count;
        }

        double hiddenNs = 0;
        foreach (TimeRange range in hidden.Ranges)
        {
            double fromNs = Math.Max(range.MinTimeNs, entry.Range.MinTimeNs);
            double toNs = Math.Min(range.MaxTimeNs, entry.Range.MaxTimeNs);
            hiddenNs += Math.Max(0, toNs - fromNs + 1);
        }

        double share = hiddenNs / ((double)entry.Range.MaxTimeNs - entry.Range.MinTimeNs + 1);
        return hidden.Overlaps(entry.Range) ? Math.Clamp((long)(entry.Column.Count * share), 1, Math.Max(1, entry.Column.Count - 1)) : 0;
    }

    private sealed record Finding(long HiddenCount, SequenceNumber Deletions, long Since);
}
