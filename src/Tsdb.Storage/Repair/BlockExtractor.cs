using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Flushing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Repair;

/// <summary>Copies the retained samples of a slice into a temporary block, for a peer. Safe for concurrent use.</summary>
/// <remarks>It does not wait for the compaction worker: two nodes that repair from each other would deadlock.</remarks>
/// <param name="published">The blocks.</param>
/// <param name="shards">The writers, whose memtables may hold part of a slice.</param>
/// <param name="flushing">Flushes the memtables.</param>
/// <param name="masks">Hides deleted and expired samples.</param>
/// <param name="detector">Verifies what is extracted.</param>
internal sealed class BlockExtractor(PublishedBlocks published, Shard[] shards, FlushWorker flushing, SampleMasks masks, CorruptionDetector detector)
{
    /// <summary>Extracts a slice, including every write and deletion that was applied before the call. The caller disposes the result.</summary>
    /// <exception cref="CorruptionException">Part of the slice is corrupt here; the <see cref="CorruptionDetector"/> now lists the block.</exception>
    /// <exception cref="UnavailableException">The flush failed.</exception>
    /// <exception cref="IOException">The temporary block could not be written.</exception>
    public async Task<StagedBlock> ExtractAsync(DataSlice slice, CancellationToken cancellationToken)
    {
        if (shards.SelectMany(shard => shard.Memtables.OldestFirst).Any(memtable => memtable.Range.Overlaps(slice.Range)))
        {
            await flushing.FlushAllAsync(cancellationToken).ConfigureAwait(false);
        }

        var staged = new StagedBlock(published.Files);
        try
        {
            bool isDone = false;
            while (!isDone)
            {
                isDone = await DedicatedThread.RunAsync(() => TryExtract(slice, staged, cancellationToken)).ConfigureAwait(false);
            }

            return staged;
        }
        catch
        {
            staged.Dispose();
            throw;
        }
    }

    // Returns false if compaction replaced an input before the masks were built.
    private bool TryExtract(DataSlice slice, StagedBlock staged, CancellationToken cancellationToken)
    {
        var inputs = new List<Block>();
        ThrowIfExcluded(slice.Range); // also before holding the blocks: a repair may replace the excluded block in between
        published.Samples.Hold(slice.Range, inputs);
        try
        {
            ThrowIfExcluded(slice.Range);
            if (inputs.Count == 0)
            {
                return true;
            }

            var job = new CompactionJob([.. inputs.Select(input => input.Meta)], [slice.Range], Level: 1);
            using var merger = new BlockCompactor(job, inputs, masks, deletionsThrough: default, staged.Files) { Shards = slice.Shards };

            // A tombstone is dropped once no live block needs it, so the masks are complete only if every input was still live when they were built.
            if (!inputs.TrueForAll(published.Samples.All.Contains))
            {
                return false;
            }

            inputs.ForEach(input => ThrowIfCorrupt(input, slice, cancellationToken));
            ThrowIfExcluded(slice.Range);
            staged.Block = merger.Run(cancellationToken).SingleOrDefault();
            return true;
        }
        finally
        {
            inputs.ForEach(input => input.Release());
        }
    }

    private void ThrowIfCorrupt(Block block, DataSlice slice, CancellationToken cancellationToken)
    {
        if (detector.Scrub(published.Samples, block, slice.Range, cancellationToken) is { } corrupt && corrupt.Slice.Shards.Overlaps(slice.Shards))
        {
            throw new CorruptionException(block.ChunksPath, 0, $"chunks with {corrupt.SampleCount} samples have wrong checksums");
        }
    }

    private void ThrowIfExcluded(TimeRange range) => published.Samples.WarnOfExcluded(range, notes: null);
}
