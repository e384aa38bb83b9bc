using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;

namespace Tsdb.Storage.Compaction;

/// <summary>
/// Splits blocks into runs at each corrupt block, by write order. Runs are compacted separately: a compacted block is ranked by its last write, so its older
/// samples would otherwise override those of the corrupt block.
/// </summary>
internal static class CompactableRuns
{
    /// <summary>Returns the runs, oldest first. No run contains a corrupt block.</summary>
    /// <param name="blocks">All blocks.</param>
    /// <param name="isCorrupt">Returns true for a corrupt block.</param>
    /// <param name="excluded">Blocks that are excluded from reads.</param>
    public static IEnumerable<IReadOnlyList<Block>> Of(IReadOnlyList<Block> blocks, Func<Block, bool> isCorrupt, IEnumerable<ExcludedBlock> excluded)
    {
        // Evaluate once: a reader may detect corruption at any time.
        ILookup<bool, Block> sorted = blocks.ToLookup(isCorrupt);
        SequenceNumber[] corrupt = [
            .. sorted[true].Select(block => block.Meta).Concat(excluded.Select(block => block.Meta)).OfType<BlockMeta>().Select(meta => meta.MaxSequence)];

        // A flush can write two blocks with the same sequence numbers and disjoint time ranges. The intact one may be compacted with later writes.
        return sorted[false]
            .GroupBy(block => corrupt.Count(last => last <= block.Meta.MaxSequence))
            .OrderBy(run => run.Key)
            .Select(run => run.ToArray());
    }
}
