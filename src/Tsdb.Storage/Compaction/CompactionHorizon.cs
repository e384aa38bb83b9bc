using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Compaction;

/// <summary>Finds the blocks eligible for compaction: those older than all unflushed writes.</summary>
/// <remarks>
/// A compacted block is ranked by its last write. Shards flush independently, so a later flush of earlier writes would rank below it, and older samples could
/// override the flushed ones.
/// </remarks>
internal static class CompactionHorizon
{
    /// <summary>Returns the blocks whose writes are all older than any write in a memtable.</summary>
    public static IReadOnlyList<Block> Compactable(BlockSet blocks, Shard[] shards)
    {
        while (true)
        {
            // A memtable's block is listed before the memtable is released, so an unchanged list means that no write was missed. Later appends have higher
            // sequence numbers than any listed block.
            IReadOnlyList<Block> all = blocks.All;
            SequenceNumber? oldest = null;
            foreach (Shard shard in shards)
            {
                if (shard.OldestUnflushed is { } unflushed && !(oldest <= unflushed))
                {
                    oldest = unflushed;
                }
            }

            if (all.SequenceEqual(blocks.All))
            {
                return [.. all.Where(block => oldest is not { } first || block.Meta.MaxSequence < first)];
            }
        }
    }
}
