using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Compaction;

/// <summary>Finds the days that are not rolled up, holds back their removal, and flushes the memtables that delay the urgent ones. Not thread-safe.</summary>
internal sealed class RollupBacklog(PublishedBlocks published, Shard[] shards, RetentionPolicy retention, RollupHold hold, SequenceCounter sequence)
{
    private long[] _expiringDays = []; // by retention rule

    // The last write before those days changed. Later writes to earlier days had expired on arrival, and a stream of them must not stop retention.
    private SequenceNumber _awaited;

    /// <summary>The days that start before this time have begun to expire, or soon will.</summary>
    public long UrgentBeforeNs => retention.NeverExpires ? long.MinValue : Timestamps.AddSaturating(retention.LatestExpiredNs, TimeWindow.LengthNs);

    /// <summary>Updates the hold.</summary>
    /// <param name="picker">Knows what is rolled up.</param>
    /// <param name="nowNs">The current time.</param>
    public void Review(RollupPicker picker, long nowNs)
    {
        long[] expiringDays = [.. retention.OldestKeptByRule().Where(keptNs => keptNs != long.MinValue).Select(Days.StartOf)];
        if (!expiringDays.SequenceEqual(_expiringDays))
        {
            (_expiringDays, _awaited) = (expiringDays, sequence.Last);
        }

        // Memtables first, since a flush lists its block before it releases the memtable.
        Shard[] unflushed = [.. shards.Where(shard => shard.OldestUnflushed <= _awaited)];
        HashSet<long> pending = [.. unflushed.SelectMany(shard => shard.Memtables.OldestFirst).SelectMany(memtable => Days.In(memtable.Range))];
        BlockMeta[] blocks = [.. published.Samples.All.Select(block => block.Meta)];
        pending.UnionWith(picker.PendingDays(blocks));
        hold.Update(blocks.Concat(published.Samples.Excluded.Select(block => block.Meta).OfType<BlockMeta>()), pending);

        long dueBeforeNs = Math.Min(UrgentBeforeNs, RollupPicker.OpenDayAt(nowNs));
        if (pending.Any(day => day < dueBeforeNs))
        {
            Array.ForEach(unflushed, shard => shard.TryRotate(TimeSpan.Zero));
        }
    }
}
