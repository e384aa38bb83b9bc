using Tsdb.Codecs.Entropy;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Rewriting;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Wal.Format;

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
        List<(TenantId Tenant, LooseRows Rows)> tables = TakeShortTables(frozen.Memtable, series, slots, cancellationToken);
        var sorted = new SortedSlots(series, slots);
        var blocks = new List<Block>();
        try
        {
            foreach (TimeRange span in BlockSpans.Of(frozen.Memtable.Range))
            {
                using BlockWriter writer = files.Create(TenantId.Default, level: 0, frozen.MinSequence, frozen.MaxSequence, CodebookSet.Empty);
                writer.DeletionsThrough = deletionsThrough;
                WriteSeries(frozen, sorted, span, writer, cancellationToken);

                // A pack has the time range of each row group, so it is not divided.
                tables.ForEach(table => WritePack(table.Tenant, table.Rows, writer, cancellationToken));
                tables.Clear();
                if (writer.SampleCount > 0)
                {
                    blocks.Add(files.Publish(writer));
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

    // Removes the series of the tables that it returns from the slots.
    private List<(TenantId, LooseRows)> TakeShortTables(ShardMemtable memtable, SeriesTable series, List<uint> slots, CancellationToken cancellationToken)
    {
        List<(TenantId, LooseRows)> tables = [];
        if (files.Packer is not { } packer || slots.Count < packer.Options.MinTagSets)
        {
            return tables;
        }

        LooseSource[] source = [new(series, FindChunks) { Prefetch = memtable.PrefetchChunks }];
        int maxSamples = packer.Options.MaxFlushedSamples;
        var taken = new SlotSet();
        foreach (FieldPostings table in packer.FindTables().Where(table => packer.SeemsShort(table, source, maxSamples)))
        {
            LooseRows? rows = packer.TryList(table, source, TimeRange.All, maxSamples, onProgress: null, cancellationToken);
            if (rows is not null && rows.TagSets.Count >= packer.Options.MinTagSets)
            {
                tables.Add((table.Table.Tenant, rows));
                foreach (LooseSeries packed in rows.Series)
                {
                    taken.Add(packed.Series);
                }
            }
        }

        slots.RemoveAll(taken.Contains);
        return tables;

        bool FindChunks(uint slot, SampleKind kind, TimeRange range, List<ChunkSlice> into)
        {
            if (kind == SampleKind.Float)
            {
                memtable.CollectChunks(slot, range, rank: 0, into);
            }
            else
            {
                memtable.CollectOpaque(slot, range, rank: 0, into);
            }

            return memtable.HasOpaque;
        }
    }

    private void WritePack(TenantId tenant, LooseRows rows, BlockWriter writer, CancellationToken cancellationToken)
    {
        var job = new PackJob(tenant, [rows], TimeRange.All, files.Packer!.Options.GroupRows, writer.BeginPacks());
        while (job.Advance())
        {
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private static void WriteSeries(FrozenMemtable frozen, SortedSlots sorted, TimeRange span, BlockWriter writer, CancellationToken cancellationToken)
    {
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
    }
}
