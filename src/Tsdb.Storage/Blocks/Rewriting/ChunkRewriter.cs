using Tsdb.Codecs;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Blocks.Rewriting;

/// <summary>Writes series into a block. In-order chunks are copied unchanged; overlapping or very short ones are merged and sealed.</summary>
/// <remarks>Used by one thread. Dispose it to return the buffers.</remarks>
/// <param name="writer">The block's writer, which must support sealed chunks.</param>
internal sealed class ChunkRewriter(BlockWriter writer) : IDisposable
{
    private const int MaxShortChunks = 8;
    private const int MinSamplesPerChunk = 32; // a chunk costs about 80 bytes in addition to its samples

    private readonly ColumnCutter _cutter = new();
    private readonly WritingSink _sealed = new(writer);

    /// <summary>Adds chunks to the writer's current series.</summary>
    /// <param name="chunks">The chunks, oldest first within each rank.</param>
    /// <param name="range">The samples to write.</param>
    public void Write(List<ChunkSlice> chunks, TimeRange range)
    {
        if (IsInOrder(chunks, range) && !IsSparse(chunks))
        {
            foreach (ChunkSlice chunk in chunks)
            {
                writer.AddChunk(chunk);
            }

            return;
        }

        _cutter.Write(chunks, range, _sealed);
    }

    /// <summary>Returns the buffers.</summary>
    public void Dispose() => _cutter.Dispose();

    // In-order chunks end with their time window, so years of a sparse series arrive as thousands of chunks with a few samples each.
    private static bool IsSparse(List<ChunkSlice> chunks) =>
        chunks.Count > MaxShortChunks && chunks.Sum(chunk => (long)chunk.Count) < (long)chunks.Count * MinSamplesPerChunk;

    // Chunks of one rank do not overlap. The memtable yields them in time order, and they are untrimmed if the range ends at window boundaries.
    private static bool IsInOrder(List<ChunkSlice> chunks, TimeRange range)
    {
        long previousMaxNs = long.MinValue;
        for (int i = 0; i < chunks.Count; i++)
        {
            ChunkSlice chunk = chunks[i];
            bool follows = i == 0 || (chunk.Rank == chunks[0].Rank && chunk.MinTimeNs > previousMaxNs);
            if (!follows || chunk.Hidden is not null || chunk.Codec != ChunkCodec.Gorilla
                || chunk.MinTimeNs < range.MinTimeNs || chunk.MaxTimeNs > range.MaxTimeNs)
            {
                return false;
            }

            previousMaxNs = chunk.MaxTimeNs;
        }

        return true;
    }
}
