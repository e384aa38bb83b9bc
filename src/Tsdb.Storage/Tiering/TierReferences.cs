using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Selecting;

namespace Tsdb.Storage.Tiering;

/// <summary>The tiered blocks that a move passes on without their chunks. They stay in the tier until this is disposed. Immutable.</summary>
/// <param name="blocks">The blocks, each with a reference that is owned from now on.</param>
/// <param name="metas">The metadata of each, with the deletions that limit it to the moving samples.</param>
/// <param name="rest">All other samples.</param>
internal sealed class TierReferences(IReadOnlyList<Block> blocks, IReadOnlyList<byte[]> metas, EngineSeriesSource rest) : IDisposable
{
    /// <summary>What <see cref="TierTransfer.AttachAsync"/> takes.</summary>
    public IReadOnlyList<byte[]> Metas => metas;

    /// <summary>The samples that the move must copy.</summary>
    public EngineSeriesSource Rest => rest;

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (Block block in blocks)
        {
            block.Release();
        }
    }
}
