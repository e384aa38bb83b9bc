using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Manifests;

namespace Tsdb.Storage.Compaction;

/// <summary>Blocks that are complete on disk and replace others once the change is committed to the MANIFEST.</summary>
/// <remarks>A failed commit may still have reached the disk, so neither the old nor the new blocks are deleted.</remarks>
/// <param name="Set">The block set to update.</param>
/// <param name="Removed">The blocks to remove; owned by the set.</param>
/// <param name="Added">The blocks to add. This instance owns one reference to each until they are added to the set.</param>
internal sealed record PendingReplacement(BlockSet Set, IReadOnlyList<Block> Removed, IReadOnlyList<Block> Added)
{
    /// <summary>Blocks that are excluded from reads and are removed as well.</summary>
    public IReadOnlyList<ExcludedBlock> Excluded { get; init; } = [];

    /// <summary>True for a compaction, whose inputs may leave the storage tier. A repair or a recovery releases nothing.</summary>
    public bool ReleasesRemoved { get; init; }

    /// <summary>What to commit.</summary>
    public BlockReplacement Change => new(
        [.. Removed.Select(block => block.Meta.Id), .. Excluded.Select(block => block.Id)],
        [.. Added.Select(block => block.Meta)],
        ReleasesRemoved ? [.. Removed.Select(block => block.Meta)] : []);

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
