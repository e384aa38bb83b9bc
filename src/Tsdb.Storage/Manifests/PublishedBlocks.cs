using Tsdb.Storage.Blocks;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Manifests;

/// <summary>The live blocks of a data directory: their files, the MANIFEST that lists them, and the sets that readers use.</summary>
/// <remarks>The MANIFEST is updated before the readers' view, both when a block is added and when it is removed.</remarks>
/// <param name="Files">Creates, opens and deletes block directories.</param>
/// <param name="Manifest">Records which blocks are live. Not owned.</param>
/// <param name="Samples">The blocks of samples.</param>
/// <param name="Rollups">The blocks of rollups, and their rules.</param>
internal sealed record PublishedBlocks(BlockFiles Files, ManifestKeeper Manifest, BlockSet Samples, RollupSet Rollups) : IDisposable
{
    /// <summary>All live blocks: samples and rollups.</summary>
    public IReadOnlyList<BlockSet> Sets => [Samples, Rollups.Blocks];

    /// <inheritdoc/>
    public void Dispose()
    {
        Samples.Dispose();
        Rollups.Dispose();
    }
}
