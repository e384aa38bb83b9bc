using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Retention;

/// <summary>Finds the blocks that a size limit deletes.</summary>
internal static class ExpiredBlocks
{
    /// <summary>Returns the bytes of a block that count against a size limit.</summary>
    public static long SizeOf(BlockMeta block) => block.SizeBytes - block.ForeignBytes;

    /// <summary>Returns the blocks to delete to meet a size limit, in order of their end time.</summary>
    /// <remarks>A block is never deleted before an overlapping block with older writes, because overwritten samples would reappear.</remarks>
    public static IReadOnlyList<BlockMeta> Beyond(long maxBytes, IEnumerable<BlockMeta> blocks)
    {
        List<BlockMeta> kept = [.. blocks.OrderBy(block => block.Range.MaxTimeNs)];
        long keptBytes = kept.Sum(SizeOf);
        var expired = new List<BlockMeta>();
        while (keptBytes > maxBytes)
        {
            BlockMeta oldest = kept.First(block => !kept.Exists(other => other.MaxSequence < block.MaxSequence && other.Range.Overlaps(block.Range)));
            kept.Remove(oldest);
            keptBytes -= SizeOf(oldest);
            expired.Add(oldest);
        }

        return expired;
    }
}
