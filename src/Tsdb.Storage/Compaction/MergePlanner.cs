using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Compaction;

/// <summary>
/// Says what to do next with all blocks there are: to roll samples up comes before merging them, so that merging makes nothing new for rollups.
/// </summary>
/// <remarks>Damaged blocks stay as they are, and so does the time of their samples in rollups. Used by one thread at a time.</remarks>
/// <param name="published">The blocks.</param>
/// <param name="shards">Whose unflushed writes keep blocks from being merged.</param>
/// <param name="masks">Says which samples merges leave out.</param>
/// <param name="hidden">Tells of which blocks much is hidden.</param>
/// <param name="retention">What is too old.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Told which blocks are not merged any more.</param>
internal sealed class MergePlanner(
    PublishedBlocks published, Shard[] shards, SampleMasks masks, HiddenBlocks hidden, RetentionPolicy retention, TimeProvider time, ILogger log)
{
    private readonly RollupPicker _rollups = new(published.Rollups);
    private readonly HashSet<Block> _setAside = []; // could not be merged, as some are damaged

    /// <summary>Says what to merge next of some blocks.</summary>
    /// <param name="blocks">The blocks that may be merged.</param>
    /// <param name="keptFromNs">Older samples have expired.</param>
    public delegate CompactionJob? Picker(IReadOnlyList<BlockMeta> blocks, long keptFromNs);

    /// <summary>What to roll up next; null for nothing.</summary>
    public PlannedMerge? NextToRollUp()
    {
        if (published.Rollups.Rules.Count == 0)
        {
            return null;
        }

        IReadOnlyList<Block> mergeable = CompactionHorizon.Mergeable(published.Samples, shards);
        TimeRange[] damaged = [.. mergeable.Where(IsDamaged).Select(block => block.Meta.Range), .. published.Samples.Fenced.Select(block => block.Range)];
        long nowNs = Timestamps.FromDateTimeOffset(time.GetUtcNow());
        return _rollups.Next([.. mergeable.Select(block => block.Meta)], damaged, nowNs) is { } job
            ? new PlannedMerge(job, InputsOf(job, mergeable), published.Rollups.Deletions, [], published.Rollups.Blocks)
            : null;
    }

    /// <summary>What to do next; null for nothing.</summary>
    public PlannedMerge? Next(Picker pick) => NextToRollUp() ?? NextToMerge(pick) ?? NextRollupsToMerge(pick);

    /// <summary>The next block to write anew, by itself, as many of its samples are hidden; null for none.</summary>
    public PlannedMerge? NextToReclaim() => Reclaim(hidden.NextWorthwhile(IsDamaged));

    /// <summary>The next block to write anew, by itself, as it has samples that were deleted; null for none.</summary>
    /// <param name="last">The last deletion that counts.</param>
    public PlannedMerge? NextWithDeleted(SequenceNumber last) => Reclaim(hidden.NextWithDeleted(last, IsDamaged));

    /// <summary>Leaves the inputs of a merge alone from now on, or those of them that are known to be damaged.</summary>
    /// <remarks>
    /// What is intact in a damaged block stays where it is, and what is not is not spread. Where nobody knows which block it was, all of them stay.
    /// </remarks>
    public void SetAside(PlannedMerge merge, CorruptionException damage)
    {
        Block[] damaged = [.. merge.Inputs.Where(block => block.Damage.IsFound)];
        _setAside.UnionWith(damaged.Length > 0 ? damaged : merge.Inputs);
        StorageLog.MergeSetAside(log, damaged.Length > 0 ? damaged.Length : merge.Inputs.Count, damage.Message);
    }

    // Its place in the order of writes stays, so it may be any block.
    private PlannedMerge? Reclaim(Block? block)
    {
        if (block is null)
        {
            return null;
        }

        var job = new CompactionJob([block.Meta], [block.Meta.Range], Math.Max(1, block.Meta.Level));
        return block.Meta.RollupNs > 0
            ? new PlannedMerge(job, [block], published.Rollups.Deletions, [block], published.Rollups.Blocks)
            : new PlannedMerge(job with { RolledUp = _rollups.RolledUpIn([block.Meta]) }, [block], masks, [block], published.Samples);
    }

    private bool IsDamaged(Block block) => block.Damage.IsFound || _setAside.Contains(block);

    private PlannedMerge? NextToMerge(Picker pick) =>
        Pick(pick, CompactionHorizon.Mergeable(published.Samples, shards), published.Samples, retention.OldestKeptTimestampNs) is { } merge
            ? merge with { Job = merge.Job with { RolledUp = _rollups.RolledUpIn(merge.Job.Inputs) }, Masks = masks }
            : null;

    private PlannedMerge? NextRollupsToMerge(Picker pick)
    {
        foreach (IGrouping<long, Block> resolution in published.Rollups.Blocks.All.GroupBy(block => block.Meta.RollupNs))
        {
            if (Pick(pick, [.. resolution], published.Rollups.Blocks, long.MinValue) is { } merge)
            {
                return merge;
            }
        }

        return null;
    }

    private PlannedMerge? Pick(Picker pick, IReadOnlyList<Block> blocks, BlockSet set, long keptFromNs)
    {
        _setAside.RemoveWhere(block => !published.Samples.All.Contains(block) && !published.Rollups.Blocks.All.Contains(block));
        foreach (IReadOnlyList<Block> run in MergeableRuns.Of(blocks, IsDamaged, set.Fenced))
        {
            if (pick([.. run.Select(block => block.Meta)], keptFromNs) is { } job)
            {
                IReadOnlyList<Block> inputs = InputsOf(job, run);
                return new PlannedMerge(job, inputs, published.Rollups.Deletions, inputs, set);
            }
        }

        return null;
    }

    private static IReadOnlyList<Block> InputsOf(CompactionJob job, IReadOnlyList<Block> blocks) =>
        [.. job.Inputs.Select(input => blocks.First(block => block.Meta == input))];
}
