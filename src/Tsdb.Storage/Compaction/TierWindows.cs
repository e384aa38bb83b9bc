using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Compaction;

/// <summary>Divides the blocks that are due for the storage tier into the units that become one tiered block each. Safe for concurrent use.</summary>
/// <remarks>The units depend on the samples, and not on how they were compacted before, so that replicas arrive at blocks with equal content.</remarks>
/// <param name="after">A window is due once its end is this old; null for never.</param>
/// <param name="tier">The tier of the windows, as in <see cref="CompactionTiers"/>.</param>
/// <param name="maxBytes">A larger window has a unit for each day.</param>
/// <param name="clock">The system clock. Unlike retention, tiering is undone if it was wrong.</param>
internal sealed class TierWindows(TimeSpan? after, int tier, long maxBytes, TimeProvider clock)
{
    // With fewer samples in a window, a tiered block would save no space.
    private const int MinSamples = 1000;
    private const int MinSamplesPerSeries = 16;

    /// <summary>The tier of the windows.</summary>
    public int Tier => tier;

    /// <summary>The number of the first window that is not due.</summary>
    public long FirstRecent => FirstRecentAt(clock.GetUtcNow());

    /// <summary>Returns the number of the window that has a time.</summary>
    public long WindowOf(long timestampNs) => CompactionTiers.WindowOf(tier, timestampNs);

    /// <summary>Returns true if all windows of a block have been due for some time.</summary>
    public bool IsDue(BlockMeta block, TimeSpan since = default) => WindowOf(block.Range.MaxTimeNs) < FirstRecentAt(clock.GetUtcNow() - since);

    /// <summary>Returns true if a block has samples of several windows.</summary>
    public bool IsSpanning(BlockMeta block) => WindowOf(block.Range.MinTimeNs) != WindowOf(block.Range.MaxTimeNs);

    /// <summary>Returns true if a block is tiered, or has samples that should be. A sparse block that spans several windows forms no unit.</summary>
    public bool Includes(BlockMeta block) =>
        block.Tier is not null || (block.RollupNs == 0 && WindowOf(block.Range.MinTimeNs) < FirstRecent && !IsSparse(block));

    /// <summary>Returns the units that have local blocks, oldest first.</summary>
    public IEnumerable<TierUnit> UnitsOf(IEnumerable<BlockMeta> blocks)
    {
        ILookup<bool, BlockMeta> isIncluded = blocks.ToLookup(Includes);
        ILookup<bool, BlockMeta> isTiered = isIncluded[true].ToLookup(block => block.Tier is not null);
        BlockMeta[] sparse = [.. isIncluded[false].Where(block => block.RollupNs == 0 && WindowOf(block.Range.MinTimeNs) < FirstRecent)];
        foreach (IGrouping<long, BlockMeta> local in isTiered[false].GroupBy(block => WindowOf(block.Range.MinTimeNs)).OrderBy(group => group.Key))
        {
            TimeRange window = CompactionTiers.RangeOf(tier, local.Key);
            BlockMeta[] members = [.. local, .. isTiered[true].Where(block => block.Range.Overlaps(window))];
            bool isLarge = members.Sum(block => block.SizeBytes - block.ForeignBytes) >= maxBytes;
            bool isComplete = !isTiered[false].Any(block => IsSpanning(block) && block.Range.Overlaps(window));
            foreach (List<BlockMeta> unit in isLarge ? ByDay(members) : [[.. members]])
            {
                if (unit.FindAll(block => block.Tier is null) is { Count: > 0 } untiered)
                {
                    // Another replica may have the samples of a sparse block in a dense one.
                    int outputTier = isLarge ? CompactionTiers.Day : tier;
                    BlockMeta[] overlapping = [.. sparse.Where(other => untiered.Exists(block => Widen(block.Range, outputTier).Overlaps(other.Range)))];
                    yield return new TierUnit([.. untiered, .. overlapping], unit.FindAll(block => block.Tier is not null), outputTier, isComplete);
                }
            }
        }
    }

    private static TimeRange Widen(TimeRange range, int toTier) => new(
        CompactionTiers.RangeOf(toTier, CompactionTiers.WindowOf(toTier, range.MinTimeNs)).MinTimeNs,
        CompactionTiers.RangeOf(toTier, CompactionTiers.WindowOf(toTier, range.MaxTimeNs)).MaxTimeNs);

    // Groups the blocks that share a day.
    private static List<List<BlockMeta>> ByDay(IEnumerable<BlockMeta> blocks)
    {
        var groups = new List<List<BlockMeta>>();
        long lastDay = long.MinValue;
        foreach (BlockMeta block in blocks.OrderBy(block => block.Range.MinTimeNs))
        {
            if (CompactionTiers.WindowOf(CompactionTiers.Day, block.Range.MinTimeNs) > lastDay)
            {
                groups.Add([]);
            }

            groups[^1].Add(block);
            lastDay = Math.Max(lastDay, CompactionTiers.WindowOf(CompactionTiers.Day, block.Range.MaxTimeNs));
        }

        return groups;
    }

    private long FirstRecentAt(DateTimeOffset time) =>
        after is { } age ? WindowOf(Timestamps.AddSaturating(Timestamps.FromDateTimeOffset(time), -age.Ticks * 100)) : long.MinValue;

    private bool IsSparse(BlockMeta block) => IsSpanning(block) && block.SampleCount / (WindowOf(block.Range.MaxTimeNs) - WindowOf(block.Range.MinTimeNs) + 1)
        < Math.Max(MinSamples, (long)MinSamplesPerSeries * block.SeriesCount);
}

/// <summary>The blocks of a window that is due, or of some days of a large one.</summary>
/// <param name="Local">The local blocks; at least one.</param>
/// <param name="Tiered">The tiered blocks. If there are any, the local ones have late writes.</param>
/// <param name="OutputTier">The tier of the windows that it is compacted into.</param>
/// <param name="IsComplete">False while a block that spans several windows has samples of this one.</param>
internal sealed record TierUnit(IReadOnlyList<BlockMeta> Local, IReadOnlyList<BlockMeta> Tiered, int OutputTier, bool IsComplete)
{
    private const int LateShare = 10; // late writes stay local up to 1/10 of the tiered samples

    /// <summary>True if the local samples should go to the tier.</summary>
    public bool IsPending => Local.Sum(block => block.SampleCount) * LateShare >= Tiered.Sum(block => block.SampleCount);

    /// <summary>The block to upload; null if the unit needs a compaction first, or none.</summary>
    public BlockMeta? Ready => this is { IsComplete: true, Tiered: [], Local: [{ Level: > 0 } only] } ? only : null;
}
