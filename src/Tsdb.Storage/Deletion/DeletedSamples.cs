using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Deletion;

/// <summary>Masks deleted samples in blocks. Memtables need no mask, because deletions apply to them immediately. Thread-safe.</summary>
/// <remarks>Results are cached per block, so each tombstone is evaluated against a block once.</remarks>
/// <param name="tombstones">The tombstone store.</param>
internal sealed class DeletedSamples(TombstoneStore tombstones) : IMaskOrigin
{
    private readonly ConditionalWeakTable<Block, BlockDeletions> _found = [];

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block) => In(block)?.Mask;

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;

    /// <summary>Returns the tombstones that hide samples of a block. The caller must hold the block.</summary>
    public IReadOnlyList<Tombstone> TombstonesOf(Block block) => In(block)?.Matching ?? [];

    /// <summary>Returns what is deleted of a block that the caller holds; null if no deletion can concern it.</summary>
    public BlockDeletions? In(Block block)
    {
        ImmutableArray<Tombstone> all = tombstones.All;
        SequenceNumber last = all.IsEmpty ? default : all[^1].Sequence;
        if (last <= block.Meta.DeletionsThrough && block.Meta.Deletions.Count == 0)
        {
            return null;
        }

        BlockDeletions found = _found.GetValue(block, BlockDeletions.Of);
        if (found.Through < last)
        {
            found = found.With(all, block);
            _found.AddOrUpdate(block, found); // a concurrent update may be lost; it is recomputed on demand
        }

        return found;
    }
}
