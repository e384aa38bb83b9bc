using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Flushing;

/// <summary>Splits a memtable's time range into at most two blocks: the recent windows, and everything older.</summary>
/// <remarks>
/// "Recent" is relative to the data, not the clock: the window of the latest sample and the one before it. Current data, or old data loaded in order, thus
/// yields one narrow block, and late samples yield one backfill block of any span.
/// </remarks>
internal static class BlockSpans
{
    /// <summary>The parts to write, oldest first; both ends fall on window edges, so in-order chunks are never cut.</summary>
    public static IReadOnlyList<TimeRange> Of(TimeRange memtable)
    {
        long recentStart = Timestamps.AddSaturating(TimeWindow.StartOf(memtable.MaxTimeNs), -TimeWindow.LengthNs);
        return memtable.MinTimeNs >= recentStart
            ? [memtable]
            : [new TimeRange(memtable.MinTimeNs, recentStart - 1), new TimeRange(recentStart, memtable.MaxTimeNs)];
    }
}
