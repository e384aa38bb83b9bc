using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Deletes the blocks that this data directory has released, once its grace period has passed and no holder lists them. Not thread-safe.</summary>
/// <remarks>It needs no successful write, so that it can free a full bucket. The collectors of any number of directories may run at once.</remarks>
/// <param name="tier">The storage tier.</param>
/// <param name="samples">This data directory's blocks.</param>
/// <param name="holder">Its holder.</param>
/// <param name="time">Measures the grace period while the store's clock cannot be read.</param>
/// <param name="log">Logs each deletion.</param>
internal sealed class TierCollector(StorageTier tier, BlockSet samples, TierHolder holder, TimeProvider time, ILogger log)
{
    private readonly TierStore _store = tier.Store;
    private readonly Dictionary<BlockId, byte[]> _deletedMetas = []; // of the blocks whose deletion has begun
    private Dictionary<BlockId, long> _waitingSince = []; // timestamps

    /// <summary>Runs one collection.</summary>
    /// <returns>What remains in the tier.</returns>
    /// <exception cref="UnavailableException">The store is unavailable.</exception>
    public async Task<TierInventory> CollectAsync(CancellationToken cancellationToken)
    {
        TierInventory inventory = await TierInventory.TakeAsync(_store, holder, cancellationToken).ConfigureAwait(false);
        inventory = await DropRemovedNodesAsync(inventory, cancellationToken).ConfigureAwait(false);
        if (AdvanceReleases(inventory))
        {
            // Each directory stops listing a block before it reads the other holders, so the last one finds it unlisted.
            inventory = await TierInventory.ReadHoldersAsync(_store, holder, inventory.Objects, cancellationToken).ConfigureAwait(false);
        }

        BlockId[] garbage = [.. Due.Where(inventory.Objects.ContainsKey).Union(Abandoned(inventory)).Where(block => IsUnneeded(inventory, block))];
        if (garbage.Length > 0)
        {
            inventory = await DeleteAsync(inventory, garbage, cancellationToken).ConfigureAwait(false);
        }

        if (inventory.Own.Rejection is null)
        {
            await FinishReleasesAsync(inventory, cancellationToken).ConfigureAwait(false);
        }

        return inventory;
    }

    private IEnumerable<BlockId> Due =>
        holder.State.Released.Where(block => block.Value.Stage == ReleaseStage.Due && HasSuccessors(block.Value)).Select(block => block.Key);

    private bool HasSuccessors(BlockRelease release) =>
        release.Successors.All(id => samples.All.Any(block => block.Meta.Id == id && !block.Corruption.IsFound));

    private static bool IsUnneeded(TierInventory inventory, BlockId block) =>
        inventory.Unreadable is null && !inventory.Own.Content.Blocks.ContainsKey(block) && !inventory.IsListedByOthers(block);

    // The parts of an upload that never finished are no block. Their owner is unknown, so the longest grace period applies.
    private IEnumerable<BlockId> Abandoned(TierInventory inventory)
    {
        TimeSpan grace = inventory.Others.Select(other => other.Grace).Append(holder.Grace).Max();
        return inventory.Unlisted.Where(block => !inventory.IsComplete(block) && inventory.Now - inventory.Objects[block].Max(part => part.Written) > grace);
    }

    // Returns true if a grace period has ended.
    private bool AdvanceReleases(TierInventory inventory)
    {
        (bool hasEnded, TimeSpan ownGrace, Dictionary<BlockId, long> waiting) = (false, holder.Grace, []);
        holder.Ledger.UpdateReleases((block, release) =>
        {
            if (release.Stage != ReleaseStage.InGrace || inventory.Own.InUse.Contains(block) || !HasSuccessors(release))
            {
                return release;
            }

            // A write shows the store's clock. While a full bucket rejects writes, only this process's own wait counts.
            bool isNew = release.Since is null && inventory.Now is not null;
            long since = waiting[block] = !isNew && _waitingSince.TryGetValue(block, out long known) ? known : time.GetTimestamp();
            TimeSpan? waited = inventory.Now is { } now ? now - release.Since : time.GetElapsedTime(since);
            bool isDue = waited > ownGrace && waited > release.MinGrace;
            hasEnded |= isDue;
            return isDue ? release with { Stage = ReleaseStage.Due } : release with { Since = release.Since ?? inventory.Now };
        });
        _waitingSince = waiting;
        return hasEnded;
    }

    // A directory that claims a block concurrently either finds its meta.json gone, or is seen in the second reading of the holders.
    private async Task<TierInventory> DeleteAsync(TierInventory inventory, BlockId[] garbage, CancellationToken cancellationToken)
    {
        foreach (BlockId block in garbage.Where(inventory.IsComplete))
        {
            if (await TryReadMetaAsync(block, cancellationToken).ConfigureAwait(false) is { } meta)
            {
                _deletedMetas[block] = meta;
            }

            await _store.DeleteAsync(ObjectNames.FileOf(block, BlockNames.Meta), cancellationToken).ConfigureAwait(false);
        }

        inventory = await TierInventory.ReadHoldersAsync(_store, holder, inventory.Objects, cancellationToken).ConfigureAwait(false);
        Dictionary<BlockId, StoredObject[]> remaining = inventory.Objects.ToDictionary();
        foreach (BlockId block in garbage.Where(block => IsUnneeded(inventory, block)))
        {
            IEnumerable<string> names = remaining[block].Where(found => found.Name != BlockNames.Meta).Select(found => ObjectNames.FileOf(block, found.Name));
            foreach (string name in names.Append(ObjectNames.MarkOf(block)).Reverse())
            {
                await _store.DeleteAsync(name, cancellationToken).ConfigureAwait(false);
            }

            remaining.Remove(block);
            string id = block.ToString();
            TierLog.Collected(log, inventory.IsComplete(block) ? "released block" : "unfinished upload", id);
        }

        // The holder may fit into the space that was freed.
        return inventory.Own.Rejection is null
            ? inventory with { Objects = remaining }
            : await TierInventory.ReadHoldersAsync(_store, holder, remaining, cancellationToken).ConfigureAwait(false);
    }

    private async Task<byte[]?> TryReadMetaAsync(BlockId block, CancellationToken cancellationToken)
    {
        try
        {
            return await _store.TryReadAsync(ObjectNames.FileOf(block, BlockNames.Meta), cancellationToken).ConfigureAwait(false);
        }
        catch (UnavailableException)
        {
            return null; // an archived object can still be deleted
        }
    }

    // A release must not outlast the finding that another directory has the block: the loss of that holder would then delete it.
    private async Task FinishReleasesAsync(TierInventory inventory, CancellationToken cancellationToken)
    {
        foreach ((BlockId block, byte[] meta) in _deletedMetas.ToArray())
        {
            if (!inventory.Objects.ContainsKey(block))
            {
                _deletedMetas.Remove(block);
            }
            else if (inventory.Own.Content.Keeps(block) || inventory.Others.Any(other => other.Content.Keeps(block)))
            {
                await _store.WriteAsync(ObjectNames.FileOf(block, BlockNames.Meta), meta, cancellationToken).ConfigureAwait(false);
                _deletedMetas.Remove(block);
            }
        }

        holder.Ledger.UpdateReleases((block, release) => release.Stage == ReleaseStage.InGrace ? release
            : !inventory.Objects.ContainsKey(block) ? null
            : inventory.Others.Any(other => other.Content.Keeps(block)) ? release with { Stage = ReleaseStage.HandedOver }
            : release);
    }

    // A removed node no longer holds back what this one has released. Blocks that only it had are kept, as unaccounted.
    private async Task<TierInventory> DropRemovedNodesAsync(TierInventory inventory, CancellationToken cancellationToken)
    {
        // A copy of a cluster has the node ids of its original.
        if (tier.Options.Role is not { } role || inventory.Others.Any(other => holder.State.Former.Contains(other.Id)))
        {
            return inventory;
        }

        StoredHolder[] removed =
            [.. inventory.Others.Where(other => other.Content.Node is { } node && role.IsRemoved(node) && inventory.Now > other.LiveUntil)];
        foreach (StoredHolder gone in removed)
        {
            holder.Ledger.UpdateReleases((block, release) => gone.Content.Blocks.ContainsKey(block)
                ? new BlockRelease { Successors = release.Successors, MinGrace = gone.Grace }
                : release);
            await HolderRevision.DeleteAsync(_store, gone.Revisions, cancellationToken).ConfigureAwait(false);
        }

        return removed is [] ? inventory : await TierInventory.ReadHoldersAsync(_store, holder, inventory.Objects, cancellationToken).ConfigureAwait(false);
    }
}
