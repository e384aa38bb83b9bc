using System.Buffers;
using System.Runtime.CompilerServices;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;

namespace Tsdb.Storage.Retention;

/// <summary>Masks the expired samples of series whose retention is shorter than the longest. Safe for concurrent use.</summary>
/// <param name="policy">How long samples are kept.</param>
internal sealed class RetentionOrigin(RetentionPolicy policy) : IMaskOrigin
{
    private readonly ConditionalWeakTable<Block, RuleRows> _rows = [];

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block)
    {
        if (HiddenIn(block.Meta.Range) is not { } hidden)
        {
            return null;
        }

        RuleRows rows = _rows.GetValue(block, held => RuleRows.Of(held, policy.Rules));
        return rows.Present.Any(rule => hidden[rule] is not null) ? new BlockMask(rows, hidden) : null;
    }

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => HiddenIn(held) is { } hidden ? new TableMask(series, policy, hidden) : null;

    // Returns the masked times by rule index, or null if nothing in the range is masked. For recent samples this needs no series lookup.
    private HiddenTimes?[]? HiddenIn(TimeRange held)
    {
        if (policy.NeverExpires)
        {
            return null;
        }

        long[] oldestKeptNs = policy.OldestKeptByRule();
        return held.IsEmpty || oldestKeptNs.Max() <= held.MinTimeNs
            ? null
            : Array.ConvertAll(oldestKeptNs, kept => kept <= held.MinTimeNs ? null : HiddenTimes.Of(new TimeRange(long.MinValue, kept - 1)));
    }

    private sealed class BlockMask(RuleRows rows, HiddenTimes?[] hidden) : ISeriesMask
    {
        public HiddenTimes? Of(uint series) => hidden[rows.RuleOf(series)];
    }

    /// <summary>Matches the labels on each call, without a cache, because old samples stay in memory only briefly.</summary>
    private sealed class TableMask(SeriesTable table, RetentionPolicy policy, HiddenTimes?[] hidden) : ISeriesMask
    {
        public HiddenTimes? Of(uint series)
        {
            var labels = new ArrayBufferWriter<byte>(512);
            table.CopyLabels(series, labels);
            return hidden[policy.RuleOf(labels.WrittenSpan)];
        }
    }
}
