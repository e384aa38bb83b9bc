using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Compaction;

/// <summary>
/// Picks the next compaction. Level 0 blocks are compacted in batches; higher levels are compacted per time window, once the window has closed.
/// </summary>
/// <remarks>
/// A sample is written once per level, which bounds write amplification. Windows follow data time, not the clock: a window closes when later samples exist.
/// </remarks>
/// <param name="retention">The retention period; null for unlimited.</param>
/// <param name="retentionBytes">The size limit; null for unlimited.</param>
internal sealed class CompactionPicker(TimeSpan? retention, long? retentionBytes = null)
{
    /// <summary>The block count that triggers a compaction at level 0, or at a higher level while the window is still open.</summary>
    public const int FanIn = 8;

    /// <summary>The maximum number of level 0 inputs, which bounds the duration of a compaction.</summary>
    private const int MaxFanIn = 64;

    /// <summary>The number of level 0 blocks that must not wait any longer.</summary>
    private const int Backlog = MaxFanIn / 2;

    /// <summary>Blocks of this size are not compacted further: the savings would not justify rewriting them.</summary>
    private const long LargeBytes = 4L << 30;

    private long? _retentionBytes = retentionBytes;

    /// <summary>The size from which blocks are not compacted further. Size-based retention should delete at most 10% of the data at a time.</summary>
    public long MaxBytes => Math.Min(LargeBytes, MaxInputBytes);

    /// <summary>The tier of the longest window of dense data. A long block must not delay the expiry of its samples much beyond the retention.</summary>
    public int LongestTier { get; private set; } = LongestTierFor(retention);

    /// <summary>Returns true for the blocks that the <see cref="TierPicker"/> compacts.</summary>
    public Func<BlockMeta, bool> IsLeftOut { private get; set; } = _ => false;

    /// <summary>Returns true during a burst of writes. A backfill then waits, or the windows that it is still filling would be written twice.</summary>
    public Func<bool> IsInBurst { private get; set; } = () => false;

    /// <summary>The first write after the last burst. Earlier blocks do not wait for further flushes. Set from any thread.</summary>
    public ulong SealsBefore
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    // The output of a compaction needs room beside its inputs, and is later deleted as a whole.
    private long MaxInputBytes => _retentionBytes / 10 ?? long.MaxValue;

    /// <summary>Returns true if flushes have outrun compaction, which must then not be throttled.</summary>
    public static bool IsBacklog(CompactionJob job) => job.Inputs.Count(input => input.Level == 0) >= Backlog;

    /// <summary>Adapts later compactions to another retention.</summary>
    public void Adapt(TimeSpan? period, long? totalBytes) => (LongestTier, _retentionBytes) = (LongestTierFor(period), totalBytes);

    /// <summary>Returns the next background compaction, or null.</summary>
    /// <param name="blocks">The eligible blocks, which must contain every write up to their last one.</param>
    /// <param name="keptFromNs">Older samples have expired.</param>
    public CompactionJob? Next(IReadOnlyList<BlockMeta> blocks, long keptFromNs) => SealFlushed(blocks, keptFromNs) ?? CompactWindow(blocks, keptFromNs);

    /// <summary>Returns the next step of a full compaction, which leaves one block per window and none at level 0; null when done.</summary>
    /// <inheritdoc cref="Next" path="/param"/>
    public CompactionJob? NextToSettle(IReadOnlyList<BlockMeta> blocks, long keptFromNs)
    {
        List<BlockMeta> group = [];
        long lastWindow = 0;
        foreach (BlockMeta block in blocks.Where(block => block.Level == 0 || (block.SizeBytes < MaxBytes && !IsLeftOut(block)))
            .OrderBy(block => block.Range.MinTimeNs))
        {
            if (group.Sum(member => member.SizeBytes) >= MaxBytes || CompactionTiers.WindowOf(LongestTier, block.Range.MinTimeNs) > lastWindow)
            {
                if (Settle() is { } job)
                {
                    return job;
                }

                group.Clear();
            }

            long window = CompactionTiers.WindowOf(LongestTier, block.Range.MaxTimeNs);
            lastWindow = group.Count == 0 ? window : Math.Max(lastWindow, window);
            group.Add(block);
        }

        return Settle();

        CompactionJob? Settle() => IsUnsettled(group) ? IfLocal(JobOf(group, blocks, keptFromNs, LongestTier, LongestTier + 2)) : null;
    }

    // Combining a few small blocks is not worth downloading a tiered one that was written between them.
    private static CompactionJob? IfLocal(CompactionJob job) => job.Inputs.All(input => input.Tier is null) ? job : null;

    private static bool IsUnsettled(List<BlockMeta> group) => group.Count > 1 || (group.Count == 1 && group[0].Level == 0);

    private CompactionJob? SealFlushed(IReadOnlyList<BlockMeta> blocks, long keptFromNs)
    {
        List<BlockMeta> flushed = [.. blocks.Where(block => block.Level == 0).OrderBy(block => block.MaxSequence).Take(MaxFanIn)];
        bool isLarge = flushed.Sum(block => block.SizeBytes) > MaxInputBytes;
        while (flushed.Count > 1 && flushed.Sum(block => block.SizeBytes) > MaxInputBytes)
        {
            flushed.RemoveAt(flushed.Count - 1);
        }

        bool isBackfill = IsBackfill(flushed);
        if (!isLarge && flushed.Count < (isBackfill && IsInBurst() ? Backlog : FanIn) && !flushed.Exists(block => block.MaxSequence.Value < SealsBefore))
        {
            return null;
        }

        int tier = isBackfill ? LongestTier : CompactionTiers.Day;
        return JobOf(flushed, blocks, keptFromNs, tier, level: tier + 1);
    }

    // If each flush holds days of dense data, blocks of a day would only be read again at once.
    private static bool IsBackfill(List<BlockMeta> flushed)
    {
        long dayNs = CompactionTiers.LengthNsOf(CompactionTiers.Day);
        long inLong = flushed.Where(block => (double)block.Range.MaxTimeNs - block.Range.MinTimeNs > 2 * dayNs).Sum(block => block.SampleCount);
        return inLong >= CompactionTiers.DenseSamples && inLong > flushed.Sum(block => block.SampleCount) / 4 * 3;
    }

    private CompactionJob? CompactWindow(IReadOnlyList<BlockMeta> blocks, long keptFromNs)
    {
        long newestNs = blocks.Count == 0 ? 0 : blocks.Max(block => block.Range.MaxTimeNs);
        for (int tier = CompactionTiers.Day; tier <= CompactionTiers.Sparse; tier++)
        {
            var windows = blocks.Where(block => block.Level > 0 && TierOf(block) == tier && !IsLeftOut(block))
                .GroupBy(block => CompactionTiers.WindowOf(tier, block.Range.MinTimeNs))
                .OrderBy(window => window.Key);
            foreach (IGrouping<long, BlockMeta> window in windows)
            {
                bool isClosed = CompactionTiers.RangeOf(tier, window.Key).MaxTimeNs < newestNs;
                if (window.Count() >= (isClosed ? 2 : FanIn) && IsWorthwhile(window, tier)
                    && IfLocal(JobOf([.. window], blocks, keptFromNs, tier, tier + 2)) is { } job
                    && job.Inputs.Sum(input => input.SizeBytes) / 2 <= MaxInputBytes)
                {
                    return job;
                }
            }
        }

        return null;
    }

    private bool IsWorthwhile(IEnumerable<BlockMeta> window, int tier) =>
        tier <= LongestTier
            ? window.Sum(block => block.SizeBytes) < MaxBytes
            : window.Sum(block => block.SampleCount) < CompactionTiers.DenseSamples;

    // The tier implied by the block's level, or a higher one if its time range requires it.
    private static int TierOf(BlockMeta block) => CompactionTiers.TierHolding(block.Range, Math.Min(block.Level - 1, CompactionTiers.Sparse));

    private static CompactionJob JobOf(IReadOnlyList<BlockMeta> chosen, IReadOnlyList<BlockMeta> all, long keptFromNs, int tier, int level)
    {
        IReadOnlyList<BlockMeta> inputs = SequenceClosure.Of(chosen, all);
        return new CompactionJob(inputs, OutputWindows.Of(inputs, keptFromNs, tier), Math.Max(level, inputs.Max(input => input.Level)));
    }

    private static int LongestTierFor(TimeSpan? period) =>
        period?.Ticks * 100 / 10 < CompactionTiers.LengthNsOf(CompactionTiers.Longest) ? CompactionTiers.Day : CompactionTiers.Longest;
}
