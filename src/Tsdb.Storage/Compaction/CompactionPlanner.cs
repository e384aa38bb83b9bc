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

/// <summary>Plans the next compaction across all blocks. Rollups run first, so that compacted blocks can be marked as already rolled up.</summary>
/// <remarks>Corrupt blocks are left unchanged, and their time ranges are not rolled up. Not thread-safe.</remarks>
/// <param name="published">The blocks.</param>
/// <param name="shards">The shards, whose unflushed writes limit which blocks can be compacted.</param>
/// <param name="masks">The samples that compaction drops.</param>
/// <param name="hidden">Finds heavily masked blocks.</param>
/// <param name="retention">Decides what has expired.</param>
/// <param name="backlog">Keeps samples until they are rolled up.</param>
/// <param name="picker">Picks the compactions of local blocks.</param>
/// <param name="tierWindows">What is due for the storage tier; null if there is none.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Logs blocks that are excluded from compaction.</param>
internal sealed class CompactionPlanner(
    PublishedBlocks published, Shard[] shards, SampleMasks masks, HiddenBlocks hidden, LoggedRetention retention, RollupBacklog backlog,
    CompactionPicker picker, TierWindows? tierWindows, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryTierAfter = TimeSpan.FromMinutes(1);

    private readonly TierPicker? _tierPicker = tierWindows is null ? null : new TierPicker(tierWindows, time);
    private readonly RollupPicker _rollups = new(published.Rollups);
    private readonly HashSet<Block> _excluded = []; // excluded from compaction after corruption
    private long? _tierFailedAt;

    private delegate CompactionJob? Picker(IReadOnlyList<BlockMeta> blocks, long keptFromNs);

    /// <summary>True for a while after a download has failed. Other compactions then go on without the tiered blocks.</summary>
    public bool AvoidsTier
    {
        get => _tierFailedAt is { } since && time.GetElapsedTime(since) < RetryTierAfter;
        set => _tierFailedAt = value ? time.GetTimestamp() : null;
    }

    /// <summary>Returns the next rollup, or null.</summary>
    public PlannedCompaction? NextToRollUp()
    {
        if (published.Rollups.Rules.Count == 0)
        {
            return null;
        }

        IReadOnlyList<Block> eligible = CompactionHorizon.Compactable(published.Samples, shards);
        TimeRange[] corrupt = [.. eligible.Where(IsUnreadable).Select(block => block.Meta.Range), .. published.Samples.Excluded.Select(block => block.Range)];

        // A replica whose clock is behind must roll up what the primary expires.
        long nowNs = Math.Max(Timestamps.FromDateTimeOffset(time.GetUtcNow()), Timestamps.FromDateTimeOffset(retention.Last.Policy.Time));
        backlog.Review(_rollups, nowNs);
        return _rollups.Next([.. eligible.Select(block => block.Meta)], corrupt, nowNs, backlog.UrgentBeforeNs) is { } job
            ? new PlannedCompaction(job, InputsOf(job, eligible), published.Rollups.Removable, [], published.Rollups.Blocks)
            : null;
    }

    /// <summary>Returns the next rollup or background compaction, or null.</summary>
    public PlannedCompaction? Next() => Next(picker.Next, new SequenceNumber(ulong.MaxValue), settles: false);

    /// <summary>Returns the next step of a full compaction of the writes up to a given one, or null.</summary>
    public PlannedCompaction? NextToSettle(SequenceNumber last) => Next(picker.NextToSettle, last, settles: true);

    /// <summary>Returns the next rewrite of a single heavily masked block, or of one that enters or leaves the storage tier; or null.</summary>
    public PlannedCompaction? NextToReclaim() => Reclaim(hidden.NextWorthwhile(IsUnreadable) ?? NextForTier());

    /// <summary>Returns the next rewrite of a single block that contains deleted samples, or null.</summary>
    /// <param name="last">The last deletion to apply.</param>
    /// <param name="includesTiered">False to rewrite a tiered block only for the reasons of <see cref="NextToReclaim"/>.</param>
    public PlannedCompaction? NextWithDeleted(SequenceNumber last, bool includesTiered) => Reclaim(
        hidden.NextWithDeleted(last, block => IsCorrupt(block) || (block.IsTiered && !includesTiered))
        ?? (includesTiered ? null : hidden.NextWorthwhile(block => !block.IsTiered || IsUnreadable(block)) ?? NextForTier()));

    /// <summary>Excludes the corrupt inputs of a failed compaction from future compactions.</summary>
    /// <remarks>This preserves their intact data without spreading the corruption. If the corrupt block is unknown, all inputs are excluded.</remarks>
    public void Exclude(PlannedCompaction compaction, CorruptionException corruption)
    {
        Block[] corrupt = [.. compaction.Inputs.Where(block => block.Corruption.IsFound)];
        _excluded.UnionWith(corrupt.Length > 0 ? corrupt : compaction.Inputs);
        StorageLog.ExcludedFromCompaction(log, corrupt.Length > 0 ? corrupt.Length : compaction.Inputs.Count, corruption.Message);
    }

    // The rewrite keeps the block's sequence numbers, so any block is eligible.
    private PlannedCompaction? Reclaim(Block? block)
    {
        if (block is null)
        {
            return null;
        }

        var job = new CompactionJob([block.Meta], [block.Meta.Range], Math.Max(1, block.Meta.Level));
        return block.Meta.RollupNs > 0
            ? new PlannedCompaction(job, [block], published.Rollups.Removable, [block], published.Rollups.Blocks)
            : new PlannedCompaction(job with { RolledUp = _rollups.RolledUpIn([block.Meta]) }, [block], masks, [block], published.Samples);
    }

    private bool IsCorrupt(Block block) => block.Corruption.IsFound || _excluded.Contains(block);

    private bool IsUnreadable(Block block) => IsCorrupt(block) || (block.IsTiered && AvoidsTier);

    private PlannedCompaction? Next(Picker pick, SequenceNumber last, bool settles)
    {
        return NextToRollUp() ?? NextToCompact(PickSamples) ?? NextRollupsToCompact((blocks, keptFromNs) => pick(Until(blocks), keptFromNs));

        CompactionJob? PickSamples(IReadOnlyList<BlockMeta> blocks, long keptFromNs) =>
            _tierPicker?.Next(Until(blocks), keptFromNs, settles, mayDownload: !AvoidsTier)
            ?? (pick(Until(blocks), keptFromNs) is { } job && !(AvoidsTier && job.Inputs.Any(input => input.Tier is not null)) ? job : null);

        BlockMeta[] Until(IReadOnlyList<BlockMeta> blocks) => [.. blocks.Where(block => block.MaxSequence <= last)];
    }

    // Deleted samples are not uploaded, and a block that is no longer due comes back. That takes space for its download and for its new form.
    private Block? NextForTier()
    {
        if (tierWindows is null)
        {
            return null;
        }

        IReadOnlyList<Block> blocks = published.Samples.All;
        HashSet<BlockId?> ready = [.. tierWindows.UnitsOf(blocks.Select(block => block.Meta)).Select(unit => unit.Ready?.Id)];
        return blocks.Where(block => !IsUnreadable(block)).OrderByDescending(block => block.Meta.Range.MaxTimeNs).FirstOrDefault(block => block.IsTiered
            ? !tierWindows.IsDue(block.Meta) && block.Tier!.Options.HasRoomFor(2 * block.Meta.SizeBytes)
            : ready.Contains(block.Meta.Id) && hidden.HasDeleted(block));
    }

    private PlannedCompaction? NextToCompact(Picker pick) =>
        Pick(pick, CompactionHorizon.Compactable(published.Samples, shards), published.Samples) is { } compaction
            ? compaction with { Job = compaction.Job with { RolledUp = _rollups.RolledUpIn(compaction.Job.Inputs) }, Masks = masks }
            : null;

    private PlannedCompaction? NextRollupsToCompact(Picker pick)
    {
        foreach (IGrouping<long, Block> resolution in published.Rollups.Blocks.All.GroupBy(block => block.Meta.RollupNs))
        {
            if (Pick(pick, [.. resolution], published.Rollups.Blocks) is { } compaction)
            {
                return compaction;
            }
        }

        return null;
    }

    private PlannedCompaction? Pick(Picker pick, IReadOnlyList<Block> blocks, BlockSet set)
    {
        _excluded.RemoveWhere(block => !published.Samples.All.Contains(block) && !published.Rollups.Blocks.All.Contains(block));

        // Rollups expire by whole blocks, so hidden ones would reappear in a block with later ones.
        foreach (IReadOnlyList<Block> run in CompactableRuns.Of(blocks, block => IsCorrupt(block) || published.Rollups.IsHidden(block), set.Excluded))
        {
            long keptFromNs = run.Min(block => set == published.Samples ? retention.OldestKeptNs(block.Meta) : (long?)null) ?? long.MinValue;
            if (pick([.. run.Select(block => block.Meta)], keptFromNs) is { } job)
            {
                IReadOnlyList<Block> inputs = InputsOf(job, run);
                return new PlannedCompaction(job, inputs, published.Rollups.Removable, inputs, set);
            }
        }

        return null;
    }

    private static IReadOnlyList<Block> InputsOf(CompactionJob job, IReadOnlyList<Block> blocks) =>
        [.. job.Inputs.Select(input => blocks.First(block => block.Meta == input))];
}
