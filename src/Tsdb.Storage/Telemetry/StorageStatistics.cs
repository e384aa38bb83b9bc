namespace Tsdb.Storage;

/// <summary>Point-in-time statistics of the engine.</summary>
/// <param name="HeadSeries">Series in memory.</param>
/// <param name="HeadSamples">Samples in memory, not yet in a block.</param>
/// <param name="HeadBytes">Bytes of sample memory.</param>
/// <param name="Blocks">Blocks of samples on disk.</param>
/// <param name="BlockSamples">Samples in blocks.</param>
/// <param name="BlockBytes">Bytes of the blocks' files.</param>
/// <param name="BlockIndexBytes">
/// Bytes of the block indexes. They are memory-mapped, so only pages that are read are resident, and the OS can reclaim them.
/// </param>
/// <param name="BlockMemoryBytes">Bytes of other memory used by open blocks.</param>
/// <param name="FlushesWaiting">Frozen memtables that are not in a block yet.</param>
/// <param name="MinTimeNs">The earliest timestamp held; meaningless when there are no samples.</param>
/// <param name="MaxTimeNs">The latest timestamp held; before <paramref name="MinTimeNs"/> when there are no samples.</param>
/// <param name="RollupBlocks">Blocks of rollups on disk.</param>
/// <param name="RollupBytes">Bytes of those blocks' files.</param>
internal sealed record StorageStatistics(
    long HeadSeries,
    long HeadSamples,
    long HeadBytes,
    int Blocks,
    long BlockSamples,
    long BlockBytes,
    long BlockIndexBytes,
    long BlockMemoryBytes,
    int FlushesWaiting,
    long MinTimeNs,
    long MaxTimeNs,
    int RollupBlocks,
    long RollupBytes)
{
    /// <summary>Tombstones that hide stored samples, or that WAL replay would reapply.</summary>
    public int Tombstones { get; init; }
}
