using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;

namespace Tsdb.Storage.Compaction;

/// <summary>Blocks that are complete on disk and are to take the place of others, once the MANIFEST says so.</summary>
/// <remarks>When it could not be told, the edit may have reached the disk all the same: neither the one nor the others are deleted.</remarks>
/// <param name="Set">Where readers find the blocks.</param>
/// <param name="Removed">The blocks that go; the set readers use owns them.</param>
/// <param name="Added">The blocks that come, each with one reference that this owns until they are shown to readers.</param>
internal sealed record PendingReplacement(BlockSet Set, IReadOnlyList<Block> Removed, IReadOnlyList<Block> Added)
{
    /// <summary>Blocks that are excluded from reads and are removed as well.</summary>
    public IReadOnlyList<FencedBlock> Excluded { get; init; } = [];

    /// <summary>Bytes of the added blocks.</summary>
    public long SizeBytes => Added.Sum(block => block.Meta.SizeBytes);

    /// <summary>Closes the blocks that were to be added.</summary>
    public void Release()
    {
        foreach (Block block in Added)
        {
            block.Release();
        }
    }
}
