using Microsoft.Extensions.Logging;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Flushing;

/// <summary>
/// Flushes a frozen memtable: writes its blocks, commits them to the MANIFEST, publishes them to readers, and releases the memtable and its WAL. Not
/// thread-safe.
/// </summary>
/// <param name="published">The block files, MANIFEST and live blocks.</param>
/// <param name="tombstones">The tombstone store.</param>
/// <param name="checkpointer">Deletes obsolete checkpoints.</param>
/// <param name="time">The clock.</param>
/// <param name="metrics">Counts flushes.</param>
/// <param name="log">Logs flushes.</param>
internal sealed class ShardFlusher(
    PublishedBlocks published, TombstoneStore tombstones, Checkpointer checkpointer, TimeProvider time, StorageMetrics metrics, ILogger log) : IDisposable
{
    private readonly MemtableFlusher _flusher = new(published.Files);
    private readonly UncommittedBlocks _uncommitted = new();

    /// <summary>Flushes a shard's oldest frozen memtable. A retry after an exception reuses the blocks already written.</summary>
    /// <returns>The number of series flushed, counted once per block.</returns>
    public int Flush(Shard shard, FrozenMemtable frozen, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        SequenceNumber deletionsThrough = tombstones.Last; // read first: a deletion is applied to the memtable before it is added to the store
        IReadOnlyList<Block> blocks = _uncommitted.GetOrWrite(frozen, () => _flusher.Flush(frozen, shard.Series, deletionsThrough, cancellationToken));
        checkpointer.PrepareToSkipWal(shard);
        published.Manifest.CommitFlush(shard.Index, frozen.FirstSegmentKept, shard.Series.NextSlot, blocks);
        _uncommitted.Remove(frozen);

        // Publish the blocks before dropping the memtable, so that readers always find a sample in one of them.
        published.Samples.Add(blocks);
        long samples = frozen.Memtable.SampleCount;
        shard.CompleteFlush(frozen);
        checkpointer.DeleteObsolete(shard.Index, frozen.FirstSegmentKept);
        TimeSpan elapsed = time.GetElapsedTime(started);
        metrics.Flushed(samples, blocks.Sum(block => block.Meta.SizeBytes), elapsed);
        StorageLog.Flushed(log, samples, shard.Index, blocks.Count, elapsed.TotalMilliseconds);
        return blocks.Sum(block => block.SeriesCount);
    }

    /// <inheritdoc/>
    public void Dispose() => _uncommitted.Dispose();
}
