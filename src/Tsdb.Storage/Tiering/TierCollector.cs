using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Deletes the blocks in the storage tier that no holder has listed for the grace period. Any number of collectors may run at once.</summary>
/// <param name="tier">The storage tier.</param>
/// <param name="holder">This data directory's holder.</param>
internal sealed class TierCollector(StorageTier tier, TierHolder holder)
{
    private readonly TierStore _store = tier.Store;

    /// <summary>Marks the blocks that no holder lists, unmarks the others, and deletes those whose marks have expired.</summary>
    /// <returns>The number of blocks deleted.</returns>
    /// <exception cref="Model.Errors.TsdbException">The store is unavailable, or a holder cannot be read.</exception>
    public async Task<int> CollectAsync(CancellationToken cancellationToken)
    {
        await holder.RenewAsync(cancellationToken).ConfigureAwait(false);

        // The holders come last: they list an upload before its first object exists.
        IReadOnlyList<StoredObject> marks = await _store.ListAsync(ObjectNames.Trash, cancellationToken).ConfigureAwait(false);
        Dictionary<BlockId, string[]> blocks = await ListBlocksAsync(cancellationToken).ConfigureAwait(false);
        (HashSet<BlockId> held, DateTimeOffset now) = await ReadHoldersAsync(cancellationToken).ConfigureAwait(false);
        HashSet<BlockId> unmarked = [.. blocks.Keys.Except(held)];
        var expired = new List<BlockId>();
        foreach (StoredObject mark in marks)
        {
            if (!BlockId.TryParse(mark.Name, out BlockId block))
            {
                continue;
            }

            if (!unmarked.Remove(block))
            {
                await _store.DeleteAsync(ObjectNames.MarkOf(block), cancellationToken).ConfigureAwait(false);
            }
            else if (now - mark.Written > tier.Options.Grace)
            {
                expired.Add(block);
            }
        }

        foreach (BlockId block in unmarked)
        {
            await _store.WriteAsync(ObjectNames.MarkOf(block), default, cancellationToken).ConfigureAwait(false);
        }

        // The holders are not read at one instant, so a block may have passed from one to another unseen.
        if (expired.Count > 0)
        {
            expired.RemoveAll((await ReadHoldersAsync(cancellationToken).ConfigureAwait(false)).Held.Contains);
        }

        foreach (string name in expired.SelectMany(block => blocks[block].Append(ObjectNames.MarkOf(block))))
        {
            await _store.DeleteAsync(name, cancellationToken).ConfigureAwait(false);
        }

        return expired.Count;
    }

    // A directory with other files is not an upload. It may be a block of a data directory at the same location.
    private async Task<Dictionary<BlockId, string[]>> ListBlocksAsync(CancellationToken cancellationToken) => (
        from found in await _store.ListAsync(ObjectNames.Blocks, cancellationToken).ConfigureAwait(false)
        let path = found.Name.Split('/', 2)
        where path is [_, { Length: > 0 }] && BlockId.TryParse(path[0], out _)
        group path[1] by BlockId.Parse(path[0]) into block
        where block.All(ObjectNames.IsUploaded)
        select block).ToDictionary(block => block.Key, block => block.Select(name => ObjectNames.FileOf(block.Key, name)).ToArray());

    // The time at which this holder was written stands for the store's clock, so the clocks of the nodes do not matter.
    private async Task<(HashSet<BlockId> Held, DateTimeOffset Now)> ReadHoldersAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<StoredHolder> holders = await StoredHolder.ReadAllAsync(_store, cancellationToken).ConfigureAwait(false);
        StoredHolder own = holders.FirstOrDefault(found => found.Id == holder.State.Holder)
            ?? throw _store.Unavailable("Its listing lacks an object that was just written.");
        var held = new HashSet<BlockId>();
        foreach (StoredHolder found in holders)
        {
            if (found != own && found.Content.Node is { } node && tier.Options.Role?.IsRemoved(node) == true)
            {
                await HolderRevision.DeleteAsync(_store, found.Revisions, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                held.UnionWith(found.Content.Blocks.Keys);
            }
        }

        return (held, own.Written);
    }
}
