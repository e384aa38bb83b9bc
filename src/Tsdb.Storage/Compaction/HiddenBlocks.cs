using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Compaction;

/// <summary>Finds blocks with enough masked samples to be worth rewriting or deleting. Not thread-safe.</summary>
/// <remarks>Scanning a block's rows is expensive, so results are cached until the next deletion or retention decision.</remarks>
/// <param name="published">The blocks.</param>
/// <param name="masks">The sample masks.</param>
/// <param name="deleted">The subset of masked samples that was deleted.</param>
/// <param name="tombstones">The tombstones, one of the sources of the masks.</param>
/// <param name="retention">The other source.</param>
internal sealed class HiddenBlocks(PublishedBlocks published, SampleMasks masks, DeletedSamples deleted, TombstoneStore tombstones, LoggedRetention retention)
{
    /// <summary>The masked fraction at which a block is rewritten. At most 3 samples are then rewritten for each one reclaimed.</summary>
    private const double WorthwhileShare = 0.25;

    private readonly ConditionalWeakTable<Block, Finding> _found = [];

    /// <summary>Returns the blocks whose samples are all masked.</summary>
    public IReadOnlyList<Block> FullyHidden() => [.. published.Samples.All.Where(block => Find(block)?.HiddenCount == block.Meta.SampleCount)];

    /// <summary>Returns a block with enough masked samples to be worth rewriting, or null. That which needs the least space comes first.</summary>
    /// <param name="isSkipped">Returns true for blocks to skip.</param>
    public Block? NextWorthwhile(Predicate<Block> isSkipped) => All.Where(block => block.Meta.Level > 0 && !isSkipped(block)
        && Find(block) is { } found && found.HiddenCount > found.MovedCount
        && found.HiddenCount - found.MovedCount >= WorthwhileShare * (block.Meta.SampleCount - found.MovedCount)).MinBy(KeptBytes);

    /// <summary>Explains a compaction that did not fit on the disk.</summary>
    public string DescribeSpaceToRewrite(IReadOnlyCollection<Block> blocks)
    {
        DateTimeOffset end = DateTimeOffset.UnixEpoch.AddTicks(blocks.Max(block => block.Meta.Range.MaxTimeNs) / TimeSpan.NanosecondsPerTick).AddSeconds(1);
        return $"The disk is full: rewriting {(blocks.Sum(block => block.Meta.SizeBytes) >> 20) + 1} MiB of blocks needs about "
            + $"{(blocks.Sum(KeptBytes) >> 20) + 1} MiB of free space. Free that much, or delete all series up to {end:s}Z, which needs none.";
    }

    /// <summary>Returns true if a block contains deleted samples.</summary>
    public bool HasDeleted(Block block) => deleted.MaskOf(block) is not null;

    /// <summary>Returns a block that contains deleted samples and predates a given deletion, or null.</summary>
    /// <remarks>Considers only deletions. Samples expire continuously, which would cause endless rewrites.</remarks>
    /// <param name="last">The last deletion to apply.</param>
    /// <param name="isSkipped">Returns true for blocks to skip.</param>
    public Block? NextWithDeleted(SequenceNumber last, Predicate<Block> isSkipped) => All.FirstOrDefault(block =>
        (block.Meta.DeletionsThrough < last || block.Meta.Deletions.Count > 0) && !isSkipped(block) && HasDeleted(block));

    private IEnumerable<Block> All => published.Sets.SelectMany(set => set.All);

    private long KeptBytes(Block block) => (long)(block.Meta.SizeBytes * (1 - ((double)(Find(block)?.HiddenCount ?? 0) / Math.Max(1, block.Meta.SampleCount))));

    private Finding? Find(Block block)
    {
        ExpiryHorizons horizons = retention.Of(block.Meta); // before the mask, so that a concurrent change invalidates the finding
        long heldFromNs = retention.Hold.FromNs(block.Meta, horizons);
        if ((block.Meta.RollupNs > 0 ? published.Rollups.Removable : masks).Of(block) is not { } mask)
        {
            return null;
        }

        if (!_found.TryGetValue(block, out Finding? known) || known.Deletions != tombstones.Last || known.Horizons != horizons
            || known.HeldFromNs != heldFromNs)
        {
            // The rows of virtual shards that have moved stay in the tier anyway, for the shard group that has them now.
            long moved = block.IsTiered && deleted.In(block) is { Shards.IsEmpty: false } deletions ? Count(block, deletions.Shards) : 0;
            known = new Finding(Count(block, mask), moved, tombstones.Last, horizons, heldFromNs);
            _found.AddOrUpdate(block, known);
        }

        return known;
    }

    /// <summary>Counts the masked samples of a block that the caller holds.</summary>
    public static long Count(Block block, ISeriesMask mask)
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

    // Estimates a partially masked chunk by assuming evenly spaced samples, of which at least one is not masked.
    private static long Count(in ChunkEntry entry, HiddenTimes hidden)
    {
        if (hidden.Covers(entry.Range))
        {
            return entry.Column.Count;
        }

        double hiddenNs = 0;
        foreach (TimeRange range in hidden.Within(entry.Range))
        {
            double fromNs = Math.Max(range.MinTimeNs, entry.Range.MinTimeNs);
            double toNs = Math.Min(range.MaxTimeNs, entry.Range.MaxTimeNs);
            hiddenNs += Math.Max(0, toNs - fromNs + 1);
        }

        double share = hiddenNs / ((double)entry.Range.MaxTimeNs - entry.Range.MinTimeNs + 1);
        return hidden.Overlaps(entry.Range) ? Math.Clamp((long)(entry.Column.Count * share), 1, Math.Max(1, entry.Column.Count - 1)) : 0;
    }

    private sealed record Finding(long HiddenCount, long MovedCount, SequenceNumber Deletions, ExpiryHorizons Horizons, long HeldFromNs);
}
