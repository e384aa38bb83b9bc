using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Selecting;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Passes the tiered blocks of virtual shards between engines that share a storage tier, without copying chunks. Safe for concurrent use.</summary>
/// <remarks>
/// An attached block ranks above everything that the destination has, which is of other shards, and below the samples that the move copies afterwards. So a
/// block is passed on only if no older block has samples of the same shards and times.
/// </remarks>
/// <param name="published">The blocks of a data directory with a tier.</param>
/// <param name="writers">The writers.</param>
/// <param name="series">The series of all tenants.</param>
/// <param name="compaction">The only worker that removes blocks and tombstones.</param>
/// <param name="deleter">Performs the deletions.</param>
/// <param name="deleted">Finds the deletions of a block.</param>
/// <param name="sequence">Ranks the attached blocks.</param>
/// <param name="holder">The directory's holder.</param>
internal sealed class TierTransfer(
    PublishedBlocks published, Shard[] writers, EngineSeriesSource series, CompactionWorker compaction, SampleDeleter deleter, DeletedSamples deleted,
    SequenceCounter sequence, TierHolder holder)
{
    private const int MaxMetaBytes = 1 << 20; // of a block with many deletions

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>At the source: holds the tiered blocks that can be passed on, as they are now. The caller disposes the result.</summary>
    public TierReferences Hold(ShardSet shards)
    {
        var held = new List<Block>();
        published.Samples.Hold(TimeRange.All, held);
        var passed = new Dictionary<Block, byte[]>();
        try
        {
            foreach (Block block in held.Where(block => block.IsTiered))
            {
                VisiblePart part = VisiblePart.Of(block, shards, deleted);
                byte[] meta = BlockMetaFile.Encode(part.Limit(block.Meta));

                // A tombstone is dropped once no live block needs it, so the deletions are complete only if the block was still live.
                if (part is { Rows: > 0, HasAllDeletions: true } && meta.Length <= MaxMetaBytes && published.Samples.All.Contains(block)
                    && !held.Exists(other => other.Meta.MaxSequence <= block.Meta.MaxSequence && Overlaps(other, block, part.Shards)))
                {
                    passed.Add(block, meta);
                }
            }

            held.RemoveAll(passed.ContainsKey);
            return new TierReferences([.. passed.Keys], [.. passed.Values], series.Without(passed.Keys));
        }
        finally
        {
            held.ForEach(block => block.Release());
        }
    }

    /// <summary>At the destination: adds the blocks that the source holds. Later deletions apply to them.</summary>
    /// <param name="metas">The source's <see cref="TierReferences.Metas"/>.</param>
    /// <param name="since">The last deletion of whole shards before the transfer began.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TsdbException">The tier failed or lacks the blocks, or the shards have been deleted since.</exception>
    public async Task AttachAsync(IEnumerable<byte[]> metas, ShardPurge since, CancellationToken cancellationToken)
    {
        BlockMeta[] blocks = [.. metas.Select(meta => BlockMetaFile.Decode(meta, "a block of the move's source"))];
        using IDisposable claim = await holder.ClaimAsync([.. blocks.Select(block => block.Tier!.Id)], cancellationToken).ConfigureAwait(false);
        TierStore store = published.Files.Tier!.Store;
        foreach (BlockMeta block in blocks)
        {
            string meta = ObjectNames.FileOf(block.Tier!.Id, BlockNames.Meta);
            if (await store.TryReadAsync(meta, cancellationToken).ConfigureAwait(false) is null)
            {
                throw store.Unavailable($"It lacks {meta}, which the source of the move refers to.");
            }

            using var index = new StagedIndex(published.Files);
            if (TwinOf(block) is { } twin && twin.TryAcquire())
            {
                try
                {
                    index.Share(twin);
                }
                finally
                {
                    twin.Release();
                }
            }
            else
            {
                await index.DownloadAsync(block, cancellationToken).ConfigureAwait(false);
            }

            await compaction.RunExclusivelyAsync((commit, _) => DedicatedThread.RunAsync(() => Attach(block, index, since, commit)), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    // The newest live block with the same chunks, as from an earlier move of other shards.
    private Block? TwinOf(BlockMeta block) => published.Samples.All.LastOrDefault(live => live.Meta.Tier?.Id == block.Tier!.Id);

    private bool Overlaps(Block other, Block block, ShardSet shards) =>
        other != block && other.Meta.Range.Overlaps(block.Meta.Range) && VisiblePart.Of(other, shards, deleted).Rows > 0;

    private bool Attach(BlockMeta block, StagedIndex index, ShardPurge since, Action<PendingReplacement> commit)
    {
        VisiblePart part = VisiblePart.In(block);
        (Block? twin, VisiblePart? kept, SequenceNumber rank) = (TwinOf(block), null, default);
        deleter.Exclusively(() =>
        {
            rank = sequence.Next();
            kept = twin is null ? null : VisiblePart.Of(twin, ShardSet.All.Except(part.Shards), deleted);
        });
        if (since.IsFollowedByPurgeOf(part.Shards))
        {
            throw new UnavailableException("The virtual shards were deleted while their tiered blocks were being attached.", RetryAfter);
        }

        // Queries would join the rows of each twin, so one block replaces both, unless it would then outrank late writes.
        bool replaces = kept is { HasAllDeletions: true } && !HasLateWrites(twin!, kept.Shards)
            && BlockMetaFile.Encode(kept.Limit(block)).Length <= MaxMetaBytes;
        BlockMeta attached = (replaces ? part.Union(kept!) : part).Limit(block.Successor(published.Files.NewId())) with
        {
            MinSequence = replaces ? twin!.Meta.MinSequence : rank,
            MaxSequence = rank,
            DeletionsThrough = rank,
            Replaces = replaces ? [twin!.Meta.Id] : [],
            RolledUp = [],
        };
        commit(new PendingReplacement(published.Samples, replaces ? [twin!] : [], [index.Publish(attached)]));
        return true;
    }

    private bool HasLateWrites(Block block, ShardSet shards)
    {
        Array.ForEach(writers, writer => writer.Exclusively(() => { })); // every write with a lower sequence number is now in a memtable or a block
        return writers.SelectMany(writer => writer.Memtables.OldestFirst).Any(memtable => memtable.Range.Overlaps(block.Meta.Range))
            || published.Samples.Excluded.Count > 0
            || published.Samples.All.Any(other => other.Meta.MaxSequence >= block.Meta.MaxSequence && Overlaps(other, block, shards));
    }
}
