using System.Runtime.CompilerServices;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Retention;

/// <summary>Keeps the expired samples of series with a rollup rule until their day is rolled up. Safe for concurrent use.</summary>
/// <remarks>A day is also kept until all of it has expired: a late sample has it rolled up again, from the samples that exist then.</remarks>
internal sealed class RollupHold(IReadOnlyList<RollupRule> rules)
{
    private readonly RetentionRule[] _rules = [.. rules.Select(rule => new RetentionRule(rule.Matchers, null) { Tenant = rule.Tenant })];
    private readonly ConditionalWeakTable<Block, RuleRows> _rows = [];
    private volatile Dictionary<BlockId, long> _pendingFromNs = [];

    /// <summary>Sets the days that are not rolled up. Blocks that are created later are held entirely until the next call.</summary>
    public void Update(IEnumerable<BlockMeta> blocks, IReadOnlyCollection<long> pendingDays) =>
        _pendingFromNs = blocks.DistinctBy(block => block.Id).ToDictionary(block => block.Id, block => FirstOf(pendingDays, block));

    /// <summary>Returns the time from which the samples of a block are held.</summary>
    public long FromNs(BlockMeta block, ExpiryHorizons horizons) => _rules.Length == 0 || block.RollupNs > 0
        ? long.MaxValue
        : Math.Min(_pendingFromNs.GetValueOrDefault(block.Id, long.MinValue), FirstOf(horizons.OfSamples.Select(Days.StartOf), block));

    /// <summary>Takes the held samples out of a mask of expired ones.</summary>
    public ISeriesMask? Apply(ISeriesMask? expired, Block block, ExpiryHorizons horizons) =>
        expired is not null && FromNs(block.Meta, horizons) is var fromNs and < long.MaxValue
            ? new HeldMask(expired, _rows.GetValue(block, held => RuleRows.Of(held, _rules, includesTyped: false)), _rules.Length, fromNs)
            : expired;

    private static long FirstOf(IEnumerable<long> days, BlockMeta block) =>
        days.Select(day => Days.SamplesOf(day, day)).Where(block.Range.Overlaps).Min(day => (long?)day.MinTimeNs) ?? long.MaxValue;

    private sealed class HeldMask(ISeriesMask expired, RuleRows rows, int ruleCount, long fromNs) : ISeriesMask
    {
        private readonly HiddenTimes? _before = fromNs == long.MinValue ? null : HiddenTimes.Of(new TimeRange(long.MinValue, fromNs - 1));

        public HiddenTimes? Of(uint series)
        {
            HiddenTimes? hidden = expired.Of(series);
            return hidden?.Contains(fromNs) == true && rows.RuleOf(series) < ruleCount ? _before : hidden;
        }
    }
}
