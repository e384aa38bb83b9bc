using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Tiering.Reading;

/// <summary>What the sealed chunks of a tiered block share, with one reader's copies of the timestamp columns. Not thread-safe.</summary>
/// <param name="block">The block, which has sealed chunks.</param>
internal sealed class CopiedColumns(Block block) : ISharedColumns
{
    private readonly SealedColumns _shared = block.Sealed!;
    private readonly string _path = block.ChunksPath;

    /// <summary>The verified frames, by column number. They must include those of all chunks that are decoded.</summary>
    public Dictionary<int, byte[]> Frames { get; } = [];

    /// <inheritdoc/>
    public void DecodeTimestamps(int column, Span<long> timestampsNs) =>
        _shared.DecodeTimestamps(column, Frames[column].AsSpan()[..^sizeof(uint)], _path, timestampsNs);

    /// <inheritdoc/>
    public CachedValues FindValues(in ChunkSlice chunk) => _shared.FindValues(chunk);

    /// <inheritdoc/>
    public bool TryDecodeValues(in ChunkSlice chunk, int from, int to, Span<double> values) => _shared.TryDecodeValues(chunk, from, to, values);
}
