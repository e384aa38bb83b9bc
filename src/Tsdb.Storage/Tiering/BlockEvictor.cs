using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Replaces local blocks by tiered ones, which it adopts from another data directory or uploads. Not thread-safe.</summary>
/// <remarks>The samples and the sequence numbers stay the same, so neither the WAL nor replication is involved.</remarks>
/// <param name="published">The blocks of a data directory with a tier.</param>
/// <param name="compaction">The only worker that removes blocks.</param>
/// <param name="holder">The directory's holder.</param>
/// <param name="log">Logs each block.</param>
internal sealed class BlockEvictor(PublishedBlocks published, CompactionWorker compaction, TierHolder holder, ILogger log)
{
    private readonly StorageTier _tier = published.Files.Tier!;
    private readonly BlockUploader _uploader = new(published.Files, holder);

    /// <summary>Replaces a block that the caller holds by one with the same samples that a holder offers; false if there is none.</summary>
    /// <exception cref="CorruptionException">The local block is corrupt.</exception>
    public async Task<bool> TryAdoptAsync(Block block, IReadOnlyList<StoredHolder> holders, CancellationToken cancellationToken)
    {
        IReadOnlyList<DayHash> days = await _uploader.DigestAsync(block, cancellationToken).ConfigureAwait(false);
        UInt128 digest = TierLocation.DigestOf(days);
        IEnumerable<BlockId> offered = holders.SelectMany(other => other.Content.Blocks).Where(offer => offer.Value == digest).Select(offer => offer.Key);
        foreach (BlockId id in offered.Distinct().Order())
        {
            using IDisposable claim = await holder.ClaimAsync([id], cancellationToken).ConfigureAwait(false);
            if (await TryAdoptAsync(block, new TierLocation(id, days), cancellationToken).ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Uploads a block that the caller holds, and replaces it.</summary>
    /// <exception cref="CorruptionException">The block is corrupt.</exception>
    public async Task UploadAsync(Block block, CancellationToken cancellationToken)
    {
        TierLocation location = await _uploader.UploadAsync(block, cancellationToken).ConfigureAwait(false);
        using var index = new StagedIndex(published.Files);
        index.Share(block);
        await ReplaceAsync(block, block.Meta.Successor(published.Files.NewId()) with { Tier = location }, index, "Uploaded", cancellationToken)
            .ConfigureAwait(false);
        holder.EndUpload(isRedundant: false);
    }

    // The local block may be the last intact copy, so the shared one is verified first.
    private async Task<bool> TryAdoptAsync(Block block, TierLocation location, CancellationToken cancellationToken)
    {
        using var index = new StagedIndex(published.Files);
        BlockMeta tiered;
        try
        {
            BlockMeta shared = await _tier.Files.ReadMetaAsync(location.Id, cancellationToken).ConfigureAwait(false);
            tiered = block.Meta.Successor(published.Files.NewId()) with
            {
                Tier = location,
                FormatVersion = Math.Max(shared.FormatVersion, BlockMeta.TieredFormatVersion),
                FilesId = shared.FilesId,
                ChunkCount = shared.ChunkCount,
                SeriesCount = shared.SeriesCount,
                Chunks = shared.Chunks,
                Index = shared.Index,
            };
            await index.DownloadAsync(tiered, cancellationToken).ConfigureAwait(false);
            if (!await _tier.Files.MatchesAsync(TieredFile.ChunksOf(tiered), onPart: null, cancellationToken).ConfigureAwait(false))
            {
                throw new CorruptionException($"{_tier.Store.Address}/{ObjectNames.DirectoryOf(location.Id)}", 0, "the chunks do not match their digest");
            }
        }
        catch (CorruptionException corruption)
        {
            TierLog.Delayed(log, corruption.Message);
            return false;
        }

        await ReplaceAsync(block, tiered, index, "Adopted the copy of", cancellationToken).ConfigureAwait(false);
        return true;
    }

    private Task<bool> ReplaceAsync(Block block, BlockMeta tiered, StagedIndex index, string action, CancellationToken cancellationToken) =>
        compaction.RunExclusivelyAsync(
            (commit, _) => DedicatedThread.RunAsync(() =>
            {
                bool isLive = published.Samples.All.Contains(block);
                if (isLive)
                {
                    commit(new PendingReplacement(published.Samples, [block], [index.Publish(tiered)]));
                    string location = $"{_tier.Store.Address}/{ObjectNames.DirectoryOf(tiered.Tier!.Id)}";
                    string id = block.Meta.Id.ToString();
                    TierLog.Tiered(log, action, id, tiered.SizeBytes, tiered.Range, location);
                }

                return isLive;
            }),
            cancellationToken);
}
