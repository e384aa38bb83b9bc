using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Compaction;

/// <summary>Picks the next rollup: completed days for which compacted blocks contain samples that are not yet rolled up.</summary>
/// <remarks>
/// A block compacted from fully rolled-up inputs records this in <see cref="BlockMeta.RolledUp"/>, so compaction triggers no new rollups. Late samples are
/// rolled up after their block's first compaction; until then, queries read them alongside the rollups.
/// </remarks>
/// <param name="set">The rollups.</param>
internal sealed class RollupPicker(RollupSet set)
{
    /// <summary>The output level. Blocks of this level are compacted when their 8-day window closes.</summary>
    private const int Level = 2;

    /// <summary>Returns the next rollup job, or null.</summary>
    /// <param name="blocks">The eligible blocks of raw samples, which must contain every write up to their last one.</param>
    /// <param name="corrupt">Time ranges that cannot be rolled up because of unreadable samples.</param>
    /// <param name="nowNs">The current time. Days complete according to the latest sample, capped at this time.</param>
    /// <param name="urgentBeforeNs">A day that starts before this time waits neither for later samples nor for a compaction, which may never come.</param>
    public CompactionJob? Next(IReadOnlyList<BlockMeta> blocks, IReadOnlyList<TimeRange> corrupt, long nowNs, long urgentBeforeNs)
    {
        if (blocks.Count == 0)
        {
            return null;
        }

        long openDay = OpenDayAt(Math.Min(blocks.Max(block => block.Range.MaxTimeNs), nowNs));
        urgentBeforeNs = Math.Min(urgentBeforeNs, OpenDayAt(nowNs));
        foreach (IGrouping<long, RollupRule> resolution in set.Rules.GroupBy(rule => rule.ResolutionNs))
        {
            Block[] rollups = RollupsOf(resolution.Key);
            foreach (BlockMeta block in blocks.OrderBy(block => block.Range.MinTimeNs))
            {
                long dueBeforeNs = block.Level > 0 ? Math.Max(openDay, urgentBeforeNs) : urgentBeforeNs;
                foreach (RollupRule rule in resolution.Where(rule => !block.RolledUp.Contains(rule.Name)))
                {
                    long[] days = [.. Days.In(block.Range).TakeWhile(day => day < dueBeforeNs).SkipWhile(IsKnown).TakeWhile(day => !IsKnown(day))];
                    if (days.Length > 0)
                    {
                        return JobOf(blocks, [.. resolution], rollups, days);
                    }

                    bool IsKnown(long day) => set.WatermarkOf(rollups, rule.Name, day) >= block.MaxSequence
                        || corrupt.Any(range => range.Overlaps(Days.SamplesOf(day, day)));
                }
            }
        }

        return null;
    }

    /// <summary>Returns the first day that is not complete at a time, allowing for slightly late samples.</summary>
    public static long OpenDayAt(long timeNs) => Days.StartOf(Timestamps.AddSaturating(timeNs, -TimeWindow.LengthNs));

    /// <summary>Returns the days for which some blocks have samples that are not rolled up by every rule, with repetitions.</summary>
    public IEnumerable<long> PendingDays(IReadOnlyList<BlockMeta> blocks) =>
        from rule in set.Rules
        let rollups = RollupsOf(rule.ResolutionNs)
        from block in blocks
        where !block.RolledUp.Contains(rule.Name)
        from day in Days.In(block.Range)
        where set.WatermarkOf(rollups, rule.Name, day) < block.MaxSequence
        select day;

    /// <summary>The rules by which all samples of some blocks are rolled up, by name.</summary>
    public IReadOnlyList<string> RolledUpIn(IReadOnlyList<BlockMeta> blocks) => [.. set.Rules
        .Where(rule => RollupsOf(rule.ResolutionNs) is var rollups && blocks.All(block => IsKnown(block, rule, rollups, Days.In(block.Range))))
        .Select(rule => rule.Name)
        .Distinct()];

    private Block[] RollupsOf(long resolutionNs) => [.. set.Blocks.All.Where(block => block.Meta.RollupNs == resolutionNs)];

    private bool IsKnown(BlockMeta block, RollupRule rule, Block[] rollups, IEnumerable<long> days) =>
        block.RolledUp.Contains(rule.Name) || days.All(day => set.WatermarkOf(rollups, rule.Name, day) >= block.MaxSequence);

    private CompactionJob JobOf(IReadOnlyList<BlockMeta> blocks, RollupRule[] rules, Block[] rollups, long[] days)
    {
        TimeRange samples = Days.SamplesOf(days[0], days[^1]);
        BlockMeta[] inputs = [.. blocks.Where(block => block.Range.Overlaps(samples)).OrderBy(block => block.MaxSequence)];
        bool[] isNewRule = [.. rules.Select(rule => days.Any(day => set.WatermarkOf(rollups, rule.Name, day) == default))];
        RollupRule[] knownRules = [.. rules.Where((_, i) => !isNewRule[i])];
        bool[] isNewInput = [.. inputs.Select(input => !knownRules.All(rule => IsKnown(input, rule, rollups, days)))];
        return new CompactionJob(inputs, [new TimeRange(days[0], days[^1] + Days.LengthNs - 1)], Level)
        {
            RollUp = new RollupPlan(rules, isNewRule, isNewInput),
        };
    }
}
