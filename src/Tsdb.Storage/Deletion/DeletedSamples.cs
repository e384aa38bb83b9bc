using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Deletion;

/// <summary>Hides the deleted samples of blocks; from memory they are taken at once. Safe for concurrent use.</summary>
/// <remarks>What is found of a block is kept with it, and each deletion looked for in it once.</remarks>
/// <param name="tombstones">The deletions.</param>
internal sealed class DeletedSamples(TombstoneStore tombstones) : IMaskOrigin
{
    private readonly ConditionalWeakTable<Block, BlockDeletions> _found = [];

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block) => In(block)?.Mask;

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;

    /// <summary>The deletions that hide something of a block, which the caller holds.</summary>
    public IReadOnlyList<Tombstone> Concerning(Block block) => In(block)?.Concerned ?? [];

    private BlockDeletions? In(Block block)
    {
        ImmutableArray<Tombstone> all = tombstones.All;
        if (all.IsEmpty || all[^1].Sequence <= block.Meta.DeletionsThrough)
        {
            return null;
        }

        if (!_found.TryGetValue(block, out BlockDeletions? found))
        {
            found = BlockDeletions.Of(block);
        }

        if (found.Through < all[^1].Sequence)
        {
            found = found.With(all, block);
            _found.AddOrUpdate(block, found); // of two at a time one is lost, and found again when it is needed
        }

        return found;
    }
}
