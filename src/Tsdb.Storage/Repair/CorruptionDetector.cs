using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Repair;

/// <summary>Lists the blocks that are known to be corrupt, and scrubs blocks for corruption that no read has found yet. Safe for concurrent use.</summary>
/// <param name="published">The blocks.</param>
internal sealed class CorruptionDetector(PublishedBlocks published)
{
    private long _lostPages; // the value of LostPages.Count at the last check of the indexes

    /// <summary>Returns the blocks in which a read, a compaction or a scrub has found corruption. Takes a few nanoseconds per block and no I/O.</summary>
    public IReadOnlyList<CorruptBlock> FindKnown()
    {
        ExcludeUnreadable();
        var corrupt = new List<CorruptBlock>();
        foreach (BlockSet set in published.Sets)
        {
            foreach (Block block in set.All)
            {
                if (block.Corruption.IsFound)
                {
                    corrupt.Add(new CorruptBlock(block.Meta.Id, $"Block {block.Meta.Id} has corrupt chunks.", block.Meta.RollupNs == 0));
                }
            }

            foreach (ExcludedBlock block in set.Excluded)
            {
                corrupt.Add(new CorruptBlock(block.Id, $"Block {block.Id} is corrupt and excluded from reads.", block.Meta is { RollupNs: 0 }));
            }
        }

        return corrupt;
    }

    /// <summary>Verifies the checksums of all local files of blocks; <see cref="FindKnown"/> then lists the corrupt ones.</summary>
    /// <exception cref="IOException">A block could not be opened for a reason other than corruption.</exception>
    public Task ScrubAsync(CancellationToken cancellationToken) => DedicatedThread.RunAsync(() =>
    {
        foreach (BlockSet set in published.Sets)
        {
            // One at a time, so that compaction can free disk space meanwhile.
            foreach (Block block in set.All.Where(block => block.TryAcquire()))
            {
                try
                {
                    Scrub(set, block, block.IsTiered ? null : TimeRange.All, cancellationToken);
                }
                finally
                {
                    block.Release();
                }
            }
        }
    });

    /// <summary>
    /// Verifies a block's metadata, its index and its chunks in a time range. A block with corruption outside its chunks is excluded from reads.
    /// </summary>
    /// <param name="set">The set that has the block.</param>
    /// <param name="block">The block, held by the caller.</param>
    /// <param name="range">Selects the chunks, which are downloaded if they are tiered; null for none.</param>
    /// <param name="cancellationToken">Cancels the scrub.</param>
    /// <returns>The chunks in the range that are corrupt now or were before; null if there are none, or if the block was excluded.</returns>
    public CorruptChunks? Scrub(BlockSet set, Block block, TimeRange? range, CancellationToken cancellationToken)
    {
        Block? reopened = null;
        Block? downloaded = null;
        try
        {
            // An open block verifies each checksum only once, and would miss what has changed on disk since.
            reopened = published.Files.Open(block.Meta.Id);
            downloaded = range is not null && reopened.IsTiered ? published.Files.Download(reopened, cancellationToken) : null;
            CorruptChunks? corrupt = range is { } times ? CheckChunks(downloaded ?? reopened, block.Corruption, times, cancellationToken) : null;
            if (corrupt is not null)
            {
                block.ResetChecks();
            }

            return corrupt;
        }
        catch (CorruptionException corruption)
        {
            set.Exclude(block, corruption);
            return null;
        }
        finally
        {
            downloaded?.Delete();
            reopened?.Release();
        }
    }

    private static CorruptChunks? CheckChunks(Block block, BlockCorruption known, TimeRange range, CancellationToken cancellationToken)
    {
        var shards = new HashSet<VirtualShard>();
        var labels = new ArrayBufferWriter<byte>();
        (long minTimeNs, long maxTimeNs, long sampleCount, int lastChecked) = (long.MaxValue, long.MinValue, 0, -1);
        for (uint row = 0; row < block.SeriesCount; row++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ChunkEntryReader entries = block.ChunkEntriesOf(row);
            while (entries.TryRead(out ChunkEntry entry, withStatistics: false))
            {
                if (!entry.Range.Overlaps(range))
                {
                    continue;
                }

                // Consecutive series of a pack share a frame.
                if (entry.Ordinal != lastChecked && block.Check(entry) is { } corruption)
                {
                    known.Add(entry, corruption);
                }

                lastChecked = entry.Ordinal;

                // Includes a chunk that failed earlier and passes now, since it may fail again.
                if (known.Contains(entry))
                {
                    labels.ResetWrittenCount();
                    block.CopyLabels(row, labels);
                    shards.Add(SeriesPlacement.VirtualShardOf(labels.WrittenSpan));
                    (minTimeNs, maxTimeNs) = (Math.Min(minTimeNs, entry.Range.MinTimeNs), Math.Max(maxTimeNs, entry.Range.MaxTimeNs));
                    sampleCount += entry.Column.Count;
                }
            }
        }

        block.ConfirmIndex();
        return shards.Count == 0 ? null : new CorruptChunks(new DataSlice(new TimeRange(minTimeNs, maxTimeNs), ShardSet.Of(shards)), sampleCount);
    }

    // A read that hits an unreadable index page only fails; the block is excluded when it is next held.
    private void ExcludeUnreadable()
    {
        long lostPages = LostPages.Count;
        if (lostPages == Volatile.Read(ref _lostPages))
        {
            return;
        }

        foreach (BlockSet set in published.Sets)
        {
            var held = new List<Block>();
            set.Hold(TimeRange.All, held);
            held.ForEach(block => block.Release());
        }

        Volatile.Write(ref _lostPages, lostPages);
    }
}
