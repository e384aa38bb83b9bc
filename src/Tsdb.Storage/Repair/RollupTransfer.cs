using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Repair;

/// <summary>Copies the rollups of virtual shards between engines, because those of expired samples cannot be computed again. Safe for concurrent use.</summary>
/// <remarks>
/// An attached block ranks below every other, and its watermarks are 0. So it is read where the samples have expired, and the engine still rolls up the rest.
/// </remarks>
/// <param name="published">The blocks.</param>
/// <param name="compaction">The only worker that removes blocks and tombstones.</param>
/// <param name="tombstones">The deletions.</param>
internal sealed class RollupTransfer(PublishedBlocks published, CompactionWorker compaction, TombstoneStore tombstones)
{
    private static readonly SequenceNumber First = new(1);

    /// <summary>Extracts the rollups as blocks that do not overlap within a resolution. Each is valid until the next is requested.</summary>
    /// <exception cref="CorruptionException">Some are corrupt.</exception>
    public async IAsyncEnumerable<StagedBlock> ExtractAsync(ShardSet shards, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        published.Rollups.Blocks.WarnOfExcluded(TimeRange.All, notes: null);
        foreach (long resolutionNs in published.Rollups.Blocks.All.Select(block => block.Meta.RollupNs).Distinct())
        {
            for (TimeRange? next = WindowFrom(resolutionNs, long.MinValue); next is { } window; next = WindowFrom(resolutionNs, window.MaxTimeNs + 1))
            {
                using var staged = new StagedBlock(published.Files);
                await DedicatedThread.RunAsync(() => staged.Block = Extract(resolutionNs, new DataSlice(window, shards), staged, cancellationToken))
                    .ConfigureAwait(false);
                if (staged.Block is not null)
                {
                    yield return staged;
                }
            }
        }
    }

    /// <summary>Adds a block that another engine has extracted. Later deletions apply to it.</summary>
    /// <param name="parts">The files of the block.</param>
    /// <param name="shards">Its virtual shards.</param>
    /// <param name="since">The last deletion of whole shards before the transfer began.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UnavailableException">The shards have been deleted since then; nothing was added.</exception>
    /// <exception cref="CorruptionException">The parts do not form an intact block.</exception>
    public async Task AttachAsync(IAsyncEnumerable<BlockFilePart> parts, ShardSet shards, ShardPurge since, CancellationToken cancellationToken)
    {
        using var received = new StagedBlock(published.Files);
        await received.ReceiveAsync(parts, cancellationToken).ConfigureAwait(false);
        await compaction.RunExclusivelyAsync((commit, stop) => DedicatedThread.RunAsync(() => Attach(commit, stop)), cancellationToken).ConfigureAwait(false);

        bool Attach(Action<PendingReplacement> commit, CancellationToken stop)
        {
            SequenceNumber deletionsThrough = tombstones.Last; // before the check: a deletion of shards is linked before it is recorded
            if (since.IsFollowedByPurgeOf(shards))
            {
                throw new UnavailableException("The virtual shards were deleted while their rollups were being copied.", TimeSpan.FromSeconds(1));
            }

            Block block = received.Block!;
            var job = new CompactionJob([block.Meta with { MinSequence = First, MaxSequence = First }], [block.Meta.Range], block.Meta.Level);
            using var compactor = new BlockCompactor(job, [block], new SampleMasks([]), deletionsThrough, published.Files);
            commit(new PendingReplacement(published.Rollups.Blocks, [], compactor.Run(stop)));
            return true;
        }
    }

    // Whole days up to the next end of a block; null after the last.
    private TimeRange? WindowFrom(long resolutionNs, long startNs) => published.Rollups.Blocks.All
        .Where(block => block.Meta.RollupNs == resolutionNs && block.Meta.Range.MaxTimeNs >= startNs)
        .Min(block => (long?)block.Meta.Range.MaxTimeNs) is { } endNs
        ? new TimeRange(startNs, Days.StartOf(endNs + 1) + Days.LengthNs - 1)
        : null;

    private Block? Extract(long resolutionNs, DataSlice slice, StagedBlock staged, CancellationToken cancellationToken)
    {
        var held = new List<Block>();
        published.Rollups.Blocks.Hold(slice.Range, held);
        try
        {
            published.Rollups.Blocks.WarnOfExcluded(slice.Range, notes: null);
            Block[] inputs = [.. held.Where(block => block.Meta.RollupNs == resolutionNs)];
            if (inputs.Length == 0 || !published.Rollups.HasAny(new SeriesSelection([], slice.Range) { Shards = slice.Shards }))
            {
                return null;
            }

            var job = new CompactionJob([.. inputs.Select(input => input.Meta)], [slice.Range], inputs.Max(input => input.Meta.Level));
            using var compactor = new BlockCompactor(job, inputs, published.Rollups.Removable, deletionsThrough: default, staged.Files)
            {
                Shards = slice.Shards,
            };

            // A tombstone is dropped once no live block needs it, so the masks are complete only if every input was still live when they were built.
            return Array.TrueForAll(inputs, published.Rollups.Blocks.All.Contains)
                ? compactor.Run(cancellationToken).SingleOrDefault()
                : Extract(resolutionNs, slice, staged, cancellationToken);
        }
        finally
        {
            held.ForEach(block => block.Release());
        }
    }
}
