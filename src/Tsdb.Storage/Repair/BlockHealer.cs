using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Repair;

/// <summary>Replaces a corrupt sample block with its intact chunks, merged with a peer's extract of the corrupt slice. Safe for concurrent use.</summary>
/// <remarks>
/// The replacement keeps the corrupt block's sequence numbers, so the WAL is not involved. The extract may also hold samples of older and newer blocks. That is
/// safe if the peer has applied everything that this node had when the fetch started: the extract then has the latest values, and later writes and tombstones
/// take precedence over the replacement as they did over the corrupt block. Compaction is suspended throughout, so that no such tombstone is dropped.
/// </remarks>
/// <param name="published">The blocks.</param>
/// <param name="compaction">The only worker that removes blocks and tombstones.</param>
/// <param name="detector">Finds the corrupt chunks.</param>
internal sealed class BlockHealer(PublishedBlocks published, CompactionWorker compaction, CorruptionDetector detector)
{
    /// <summary>Streams a peer's <see cref="BlockExtractor">extract</see> of a slice; it must throw rather than end early.</summary>
    public delegate IAsyncEnumerable<BlockFilePart> Fetcher(DataSlice slice, CancellationToken cancellationToken);

    /// <summary>Repairs a block. After any exception, including those of <paramref name="fetch"/>, nothing is lost and the call can be repeated.</summary>
    /// <returns>The slice that was fetched; null if the block is no longer live, is not corrupt, or is not healable.</returns>
    /// <exception cref="CorruptionException">The received files are corrupt, or more of the block became corrupt during the repair.</exception>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public Task<DataSlice?> HealAsync(BlockId id, Fetcher fetch, CancellationToken cancellationToken) => compaction.RunExclusivelyAsync(
        async (commit, stop) =>
        {
            if (await DedicatedThread.RunAsync(() => Examine(id, stop)).ConfigureAwait(false) is not { } target)
            {
                return null;
            }

            using var received = new StagedBlock(published.Files);
            await received.ReceiveAsync(fetch(target.Corrupt.Slice, stop), stop).ConfigureAwait(false);
            await DedicatedThread.RunAsync(() => commit(
                new PendingReplacement(published.Samples, target.Open is null ? [] : [target.Open], Merge(target, received.Block, stop))
                {
                    Excluded = target.Excluded is null ? [] : [target.Excluded],
                })).ConfigureAwait(false);
            return (DataSlice?)target.Corrupt.Slice;
        },
        cancellationToken);

    // The block need not be held: only the compaction worker removes blocks.
    private Target? Examine(BlockId id, CancellationToken cancellationToken)
    {
        if (published.Samples.All.FirstOrDefault(block => block.Meta.Id == id) is { } open
            && detector.Scrub(published.Samples, open, TimeRange.All, cancellationToken) is { } corrupt)
        {
            return new Target(open.Meta, corrupt, open, Excluded: null);
        }

        return published.Samples.Excluded.FirstOrDefault(block => block.Id == id) is { Meta: { } meta } excluded
            ? new Target(meta, new CorruptChunks(new DataSlice(meta.Range, ShardSet.All), meta.SampleCount), Open: null, excluded)
            : null;
    }

    private IReadOnlyList<Block> Merge(Target target, Block? received, CancellationToken cancellationToken)
    {
        // The local block comes last, so its intact samples take precedence. No mask is applied: tombstones after DeletionsThrough still apply at read time.
        Block[] inputs = [.. new[] { received, target.Open }.OfType<Block>()];
        if (inputs.Length == 0)
        {
            return [];
        }

        BlockMeta meta = target.Meta;
        var job = new CompactionJob([meta], [meta.Range], meta.Level) { RolledUp = meta.RolledUp };
        using var merger = new BlockCompactor(job, inputs, new SampleMasks([]), meta.DeletionsThrough, published.Files)
        {
            Missing = new MissingChunks(new ReadingNotes()),
        };
        while (merger.Advance(cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        // The merge skips every corrupt chunk, including any that the extract does not cover.
        if (received is { Corruption.IsFound: true } || (target.Open is { } open && open.Corruption.SampleCount != target.Corrupt.SampleCount))
        {
            throw new CorruptionException(meta.Id.ToString(), 0, "more chunks became corrupt during the repair");
        }

        return merger.TakeOutputs();
    }

    private sealed record Target(BlockMeta Meta, CorruptChunks Corrupt, Block? Open, ExcludedBlock? Excluded);
}
