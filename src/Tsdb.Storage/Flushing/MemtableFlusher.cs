using Tsdb.Encoding.Entropy;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Blocks.Rewriting;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Flushing;

/// <summary>Writes a frozen memtable as blocks. The blocks are complete and fsynced, but are live only once the MANIFEST lists them.</summary>
/// <param name="files">Creates the block files.</param>
internal sealed class MemtableFlusher(BlockFiles files)
{
    private const int SeriesPrefetched = 32; // per batch, sized to fit the L1 cache

    /// <summary>Writes the memtable's samples.</summary>
    /// <param name="frozen">The memtable.</param>
    /// <param name="series">The series of its shard.</param>
    /// <param name="deletionsThrough">The last deletion applied to the memtable; 0 if there is none after its last write.</param>
    /// <param name="cancellationToken">Cancels the flush.</param>
    /// <returns>The new blocks, opened, each with one reference that the caller owns.</returns>
    public IReadOnlyList<Block> Flush(FrozenMemtable frozen, SeriesTable series, SequenceNumber deletionsThrough, CancellationToken cancellationToken)
    {
        if (frozen.Memtable.SampleCount == 0 || !frozen.Memtable.TryAcquire())
        {
            return [];
        }

        try
        {
            return WriteBlocks(frozen, series, deletionsThrough, cancellationToken);
        }
        finally
        {
            frozen.Memtable.Release();
        }
    }

    // The caller holds its own reference to the memtable, so chunks replaced by a concurrent deletion are not freed while they are read.
    private List<Block> WriteBlocks(FrozenMemtable frozen, SeriesTable series, SequenceNumber deletionsThrough, CancellationToken cancellationToken)
    {
        var slots = new List<uint>();
        frozen.Memtable.CopySlots(slots);
        var sorted = new SortedSlots(series, slots);
        var blocks = new List<Block>();
        try
        {
            foreach (TimeRange span in BlockSpans.Of(frozen.Memtable.Range))
            {
                if (WriteBlock(frozen, sorted, span, deletionsThrough, cancellationToken) is { } block)
                {
                    blocks.Add(block);
                }
            }
        }
        catch
        {
            // The MANIFEST does not list these blocks yet, and the retry rewrites them.
            blocks.ForEach(block => block.Delete());
            throw;
        }

        return blocks;
    }

    private Block? WriteBlock(FrozenMemtable frozen, SortedSlots sorted, TimeRange span, SequenceNumber deletionsThrough, CancellationToken cancellationToken)
    {
        using BlockWriter writer = files.Create(TenantId.Default, level: 0, frozen.MinSequence, frozen.MaxSequence, CodebookSet.Empty);
        writer.DeletionsThrough = deletionsThrough;
        using var rewriter = new ChunkRewriter(writer);
        var opaqueRewriter = new OpaqueRewriter();
        var chunks = new List<ChunkSlice>();
        var opaque = new List<ChunkSlice>();
        for (int i = 0; i < sorted.Count; i++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (i % SeriesPrefetched == 0)
            {
                frozen.Memtable.PrefetchChunks(sorted.Prefetch(i, SeriesPrefetched));
            }

            chunks.Clear();
            opaque.Clear();
            frozen.Memtable.CollectChunks(sorted.SlotAt(i), span, rank: 0, chunks);
            frozen.Memtable.CollectOpaque(sorted.SlotAt(i), span, rank: 0, opaque);
            if (chunks.Count > 0 || opaque.Count > 0)
            {
                writer.BeginSeries(sorted.LabelsAt(i));
                opaqueRewriter.Write(opaque, span, writer);
                rewriter.Write(chunks, span);
            }
        }

        return writer.SampleCount > 0 ? files.Publish(writer) : null;
    }
}
