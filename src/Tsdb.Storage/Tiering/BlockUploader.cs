using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Uploads local blocks to the storage tier, one at a time. Not thread-safe.</summary>
/// <param name="files">The blocks of a data directory with a tier.</param>
/// <param name="holder">Its holder. The caller ends the upload there once a block refers to it.</param>
internal sealed class BlockUploader(BlockFiles files, TierHolder holder)
{
    private readonly ConditionalWeakTable<Block, IReadOnlyList<DayHash>> _digests = [];

    /// <summary>Verifies a block that the caller holds, and returns its content digests. They are computed once.</summary>
    /// <exception cref="CorruptionException">The block is corrupt.</exception>
    public async Task<IReadOnlyList<DayHash>> DigestAsync(Block block, CancellationToken cancellationToken)
    {
        if (!_digests.TryGetValue(block, out IReadOnlyList<DayHash>? days))
        {
            days = await DedicatedThread.RunAsync(() =>
            {
                IReadOnlyList<DayHash> computed = ContentDigester.DaysOf(block, cancellationToken);
                new BlockScrubber(block, corruption => throw corruption, _ => cancellationToken.ThrowIfCancellationRequested()).Run();
                block.ReleasePages();
                return computed;
            }).ConfigureAwait(false);
            _digests.Add(block, days);
        }

        return days;
    }

    /// <summary>Uploads a block that the caller holds, or resumes its upload, and verifies the copy.</summary>
    /// <exception cref="UnavailableException">The store failed, or returned other bytes.</exception>
    public async Task<TierLocation> UploadAsync(Block block, CancellationToken cancellationToken)
    {
        StorageTier tier = files.Tier!;
        IReadOnlyList<DayHash> days = await DigestAsync(block, cancellationToken).ConfigureAwait(false);
        var location = new TierLocation(await holder.BeginUploadAsync(block.Meta.Id, cancellationToken).ConfigureAwait(false), days);
        BlockMeta meta = block.Meta with { Tier = location };
        BlockRepairer.EnsureParity(files.Files, files.PathOf(meta.Id), block.Meta);
        if (await tier.Files.TryUploadAsync(files.Files, files.PathOf(block.Meta.Id), meta, cancellationToken).ConfigureAwait(false))
        {
            // The upload ends early if the holder did not list it throughout, as after tsdb tier forget.
            await holder.PublishAsync(cancellationToken).ConfigureAwait(false);
            if (holder.State.Upload?.Id == location.Id)
            {
                return location;
            }
        }

        _digests.Remove(block); // the local files may be what changed
        holder.EndUpload(isRedundant: true);
        throw tier.Store.Unavailable($"The upload of block {block.Meta.Id} did not read back as it was written.");
    }
}
