using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Compaction;

/// <summary>
/// Preserves write order across a compaction. The output is ranked by the last write of all inputs, so an omitted block that ranks below the output but above
/// an overlapping input would lose to that input's older samples.
/// </summary>
internal static class SequenceClosure
{
    /// <summary>
    /// Returns the chosen blocks and all others that must be compacted with them, oldest writes first. The blocks must contain every write up to the last
    /// chosen one.
    /// </summary>
    /// <param name="chosen">The blocks to compact, at least one.</param>
    /// <param name="all">All blocks.</param>
    public static IReadOnlyList<BlockMeta> Of(IEnumerable<BlockMeta> chosen, IReadOnlyList<BlockMeta> all)
    {
        List<BlockMeta> merged = [.. chosen];
        SequenceNumber last = merged.Max(block => block.MaxSequence);
        List<BlockMeta> left = [.. all.Where(block => block.MaxSequence <= last && !merged.Contains(block))];
        while (left.FindIndex(block => merged.Exists(input => input.MaxSequence < block.MaxSequence && input.Range.Overlaps(block.Range)))
            is int found and >= 0)
        {
            merged.Add(left[found]);
            left.RemoveAt(found);
        }

        return [.. merged.OrderBy(block => block.MaxSequence)];
    }
}
