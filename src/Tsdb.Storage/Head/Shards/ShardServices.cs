using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Head.Shards;

/// <summary>The dependencies that the engine provides to a shard.</summary>
/// <param name="Time">The clock.</param>
/// <param name="NewMemtable">Creates an empty memtable with one reference.</param>
/// <param name="OnWork">Called, under the shard's lock, when a memtable waits to be flushed or a checkpoint is due.</param>
/// <param name="CheckpointBytes">The uncompressed WAL bytes after which a checkpoint is due.</param>
/// <param name="Share">The WAL's share of the size limit.</param>
internal sealed record ShardServices(TimeProvider Time, Func<ShardMemtable> NewMemtable, Action OnWork, SizeLimit CheckpointBytes, WalShare Share)
{
    /// <summary>
    /// The uncompressed WAL bytes after which a memtable is frozen regardless of its size, so that its WAL can be released. Many tiny writes grow the WAL much
    /// faster than the memtable.
    /// </summary>
    public SizeLimit MaxGenerationBytes { get; } = new(4 * CheckpointBytes.MinBytes, 64 * CheckpointBytes.BytesPerSeries);

    /// <summary>The bytes of SERIES records that do not count toward <see cref="CheckpointBytes"/>; none if that limit is fixed.</summary>
    /// <remarks>A checkpoint stores every series again, so it saves a restart little of their cost. The bound keeps that cost to a few seconds.</remarks>
    public long UncountedSeriesBytes { get; } = CheckpointBytes.BytesPerSeries > 0 ? 2 * CheckpointBytes.MinBytes : 0;
}
