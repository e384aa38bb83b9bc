using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Flushing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Tiering;

/// <summary>Adopts blocks in the storage tier that the data directory lacks, by downloading their indexes. Must not run during a collection.</summary>
/// <remarks>A block keeps its sequence numbers, so it outranks what the directory had before, and later writes and deletions outrank it.</remarks>
/// <param name="published">The blocks of a data directory with a tier.</param>
/// <param name="flushing">Flushes the memtables.</param>
/// <param name="compaction">The only worker that removes blocks and tombstones.</param>
/// <param name="deleter">Performs the deletions.</param>
/// <param name="deleted">Finds the deletions of a block.</param>
/// <param name="retention">The retention policy.</param>
/// <param name="sequence">The directory's sequence numbers.</param>
/// <param name="holder">Its holder.</param>
/// <param name="log">Logs each block.</param>
internal sealed class TierRecovery(
    PublishedBlocks published, FlushWorker flushing, CompactionWorker compaction, SampleDeleter deleter, DeletedSamples deleted, RetentionPolicy retention,
    SequenceCounter sequence, TierHolder holder, ILogger log)
{
    private const long MaxFirstSequence = 1L << 52; // rollup watermarks are doubles

    private readonly StorageTier _tier = published.Files.Tier!;

    /// <summary>Returns where the sequence numbers of a run start, so that a reverted or restored directory does not reuse those of blocks it lacks.</summary>
    public static SequenceNumber FirstSequenceAt(DateTimeOffset now) => new((ulong)Math.Clamp(now.ToUnixTimeMilliseconds() * 1000, 0, MaxFirstSequence));

    /// <summary>Runs a recovery. It can be repeated, also after an interruption.</summary>
    /// <exception cref="TierCommandException">The request names an unknown holder.</exception>
    /// <exception cref="UnavailableException">The store is unavailable.</exception>
    public async Task<RecoveryReport> RecoverAsync(RecoveryRequest request, CancellationToken cancellationToken)
    {
        var report = new RecoveryReport();
        Block[] before = [.. published.Samples.All];
        TierInventory inventory = await TierInventory.TakeAsync(_tier.Store, holder, cancellationToken).ConfigureAwait(false);
        List<Block> dangling = [.. before.Where(block => block.Meta.Tier is { } tiered && !inventory.Objects.ContainsKey(tiered.Id))];
        BlockMeta[] live = [.. published.Samples.All.Except(dangling).Where(block => block.IsTiered || !block.Corruption.IsFound).Select(block => block.Meta)];
        List<(BlockId Id, HeldBlock? Held)> chosen = new RecoveryPlan(inventory, holder.State, live, request, report).Choose();
        using (await holder.ClaimAsync([.. chosen.Select(block => block.Id)], cancellationToken).ConfigureAwait(false))
        {
            foreach ((BlockId id, HeldBlock? held) in chosen)
            {
                try
                {
                    BlockMeta uploaded = await _tier.Files.ReadMetaAsync(id, cancellationToken).ConfigureAwait(false);

                    // A restored backup has the same files under other ids.
                    if (!live.Any(block => block.Chunks == uploaded.Chunks && block.Index == uploaded.Index))
                    {
                        await AdoptAsync(held ?? HeldBlock.Of(uploaded, id), uploaded, dangling, request, report, cancellationToken).ConfigureAwait(false);
                    }
                }
                catch (TsdbException failure) when (failure is CorruptionException or UnavailableException)
                {
                    report.Errors.Add($"Block {id} was not adopted: {failure.Message}");
                    await HolderRevision.ListAsync(_tier.Store, cancellationToken).ConfigureAwait(false); // ends the run if the whole store is down
                }
            }
        }

        await holder.PublishAsync(cancellationToken).ConfigureAwait(false);
        report.Errors.AddRange(dangling.Select(block => $"Block {block.Meta.Tier!.Id} ({block.Meta.Range}) of this server is not in the tier. "
            + "If it was deleted there on purpose, run tsdb repair --discard-missing."));
        return report;
    }

    private async Task AdoptAsync(
        HeldBlock held, BlockMeta uploaded, List<Block> dangling, RecoveryRequest request, RecoveryReport report, CancellationToken cancellationToken)
    {
        if (uploaded.Range.MaxTimeNs < retention.OldestKeptTimestampNs)
        {
            report.Notes.Add($"Block {held.TierId} ({uploaded.Range}) was skipped because it is beyond this server's retention.");
            return;
        }

        // A reverted directory may have a block whose replacement this is.
        Block[] replaced = [.. dangling.Where(block => held.Supersedes(block.Meta))];
        Tombstone[] foreign = request.Shards is { } owned ? [new(default, TenantId.Default, [], TimeRange.All) { Shards = ShardSet.All.Except(owned) }] : [];
        BlockMeta meta = (held with { Id = published.Files.NewId(), Deletions = [.. held.Deletions, .. foreign] }).Restore(uploaded);
        if (!request.IsDryRun)
        {
            using var index = new StagedIndex(published.Files);
            await index.DownloadAsync(meta, cancellationToken).ConfigureAwait(false);
            await compaction.RunExclusivelyAsync(
                async (commit, stop) =>
                {
                    sequence.Observe(meta.DeletionsThrough);
                    compaction.Grace.History.Restart();
                    compaction.Grace.History.Save();
                    IReadOnlyList<Block> added = await WithRewriteAsync(index.Publish(meta), replaced, stop).ConfigureAwait(false);
                    commit(new PendingReplacement(published.Samples, [.. replaced.Intersect(published.Samples.All)], added)
                    {
                        Excluded = [.. published.Samples.Excluded.Where(lost => lost.Id == held.Id || lost.Id == uploaded.Id)],
                    });
                    return true;
                },
                cancellationToken).ConfigureAwait(false);
            (string id, string location) = (meta.Id.ToString(), $"{_tier.Store.Address}/{ObjectNames.DirectoryOf(held.TierId)}");
            TierLog.Tiered(log, "Recovered", id, meta.SizeBytes, meta.Range, location);
        }

        dangling.RemoveAll(replaced.Contains);
        report.Adopted.Add(meta);
    }

    // Rollups stand for all writes up to their watermarks. If they may lack the block, its time range is written again as a late write.
    private async Task<IReadOnlyList<Block>> WithRewriteAsync(Block adopted, Block[] replaced, CancellationToken cancellationToken)
    {
        BlockMeta meta = adopted.Meta;
        try
        {
            if (!published.Rollups.Blocks.All.Any(rollups => published.Rollups.Rules.Any(rule =>
                Days.In(meta.Range).Any(day => published.Rollups.WatermarkOf([rollups], rule.Name, day) >= meta.MaxSequence))))
            {
                return [adopted];
            }

            SequenceNumber rank = default;
            deleter.Exclusively(() => rank = sequence.Next());
            await flushing.FlushAllAsync(cancellationToken).ConfigureAwait(false);
            Block[] inputs = [.. published.Samples.All.Except(replaced).Where(block => block.Meta.Range.Overlaps(meta.Range)).Append(adopted)
                .OrderBy(block => block.Meta.MaxSequence)];
            var job = new CompactionJob([meta with { Id = published.Files.NewId(), MinSequence = rank, MaxSequence = rank }], [meta.Range], meta.Level);
            using var merger = new BlockCompactor(job, inputs, new SampleMasks([deleted]), rank, published.Files);
            return [adopted, .. await DedicatedThread.RunAsync(() => merger.Run(cancellationToken)).ConfigureAwait(false)];
        }
        catch
        {
            adopted.Delete();
            throw;
        }
    }
}
