using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>The blocks in a storage tier, and the holders that account for them. Immutable.</summary>
/// <param name="Own">This data directory's holder.</param>
/// <param name="Others">The other holders.</param>
/// <param name="Objects">The objects of each block, named relative to its directory.</param>
/// <param name="Now">The store's time, which is when the own holder was written; null if that failed.</param>
internal sealed record TierInventory(
    OwnHolder Own, IReadOnlyList<StoredHolder> Others, IReadOnlyDictionary<BlockId, StoredObject[]> Objects, DateTimeOffset? Now)
{
    /// <summary>Stands for <see cref="Unaccounted"/> where a command takes a holder.</summary>
    public const string UnaccountedName = "unaccounted";

    /// <summary>The blocks that this directory has lost: its holder lists them, but it neither has them nor has released them.</summary>
    public IEnumerable<BlockId> Lost => Own.Content.Blocks.Keys.Where(block => Own.Content.Keeps(block) && !Own.InUse.Contains(block));

    /// <summary>The complete blocks that this directory has lost, or that no holder knows of.</summary>
    public IEnumerable<BlockId> Unaccounted => Unlisted
        .Where(block => !Others.Any(other => other.Content.Released.ContainsKey(block))).Concat(Lost).Where(IsComplete);

    /// <summary>The blocks that no holder lists; none while a holder is unreadable.</summary>
    public IEnumerable<BlockId> Unlisted => Unreadable is not null ? []
        : Objects.Keys.Where(block => !Own.Content.Blocks.ContainsKey(block) && !IsListedByOthers(block));

    /// <summary>The blocks that stay in the tier only for holders whose servers are not running.</summary>
    public IEnumerable<BlockId> KeptByFormerHolders => Objects.Keys.Where(block =>
        !Own.Content.Blocks.ContainsKey(block) && IsListedByOthers(block) && !Others.Any(other => IsLive(other) && other.Content.Blocks.ContainsKey(block)));

    /// <summary>A holder that may need any block; null if all are readable.</summary>
    public StoredHolder? Unreadable => Others.FirstOrDefault(other => other.Error is not null);

    /// <summary>Renews the own holder if the store accepts that, and reads the rest.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The store is unavailable.</exception>
    public static async Task<TierInventory> TakeAsync(TierStore store, TierHolder holder, CancellationToken cancellationToken)
    {
        // A directory with other files is not an upload. It may be a block of a data directory at the same location.
        Dictionary<BlockId, StoredObject[]> objects = (
            from found in await store.ListAsync(ObjectNames.Blocks, cancellationToken).ConfigureAwait(false)
            let path = found.Name.Split('/', 2)
            where path is [_, { Length: > 0 }] && BlockId.TryParse(path[0], out _)
            group found with { Name = path[1] } by BlockId.Parse(path[0]) into block
            where block.All(found => ObjectNames.IsUploaded(found.Name))
            select block).ToDictionary(block => block.Key, block => block.ToArray());

        // The holders come last: they list an upload before its first object exists.
        return await ReadHoldersAsync(store, holder, objects, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Like <see cref="TakeAsync"/>, with an earlier listing of the blocks.</summary>
    public static async Task<TierInventory> ReadHoldersAsync(
        TierStore store, TierHolder holder, IReadOnlyDictionary<BlockId, StoredObject[]> objects, CancellationToken cancellationToken)
    {
        OwnHolder own = await holder.TryRenewAsync(cancellationToken).ConfigureAwait(false);
        IReadOnlyList<StoredHolder> holders = await StoredHolder.ReadAllAsync(store, cancellationToken).ConfigureAwait(false);
        DateTimeOffset? now = own.Rejection is not null ? null
            : holders.FirstOrDefault(found => found.Id == own.Id)?.Written ?? throw store.Unavailable("Its listing lacks an object that was just written.");
        return new TierInventory(own, [.. holders.Where(found => found.Id != own.Id)], objects, now);
    }

    /// <summary>Returns true if the upload of a block's data files has finished. Either of the two objects that follow them shows that.</summary>
    public bool IsComplete(BlockId block) => Objects.GetValueOrDefault(block, []).Any(found => found.Name is BlockNames.Meta or BlockNames.Parity);

    /// <summary>Returns the name of a part or the metadata that a tiered block lacks; null if it has all.</summary>
    public string? FindMissingObject(BlockMeta tiered)
    {
        StoredObject[] listed = Objects.GetValueOrDefault(tiered.Tier!.Id, []);
        return TieredFile.ChunksOf(tiered).FindMissingPart(listed) ?? TieredFile.IndexOf(tiered).FindMissingPart(listed)
            ?? (listed.Any(found => found.Name == BlockNames.Meta) ? null : ObjectNames.FileOf(tiered.Tier.Id, BlockNames.Meta));
    }

    public bool IsListedByOthers(BlockId block) => Others.Any(other => other.Content.Blocks.ContainsKey(block));

    /// <summary>Returns true if this directory has left a holder, or has taken the place of its owner.</summary>
    /// <remarks>A holder with the same host and path that was written after this directory took its own belongs to a namesake.</remarks>
    public bool IsFormer(StoredHolder other, TierFile state) =>
        state.Former.Contains(other.Id) || (other.Content.Owner == Own.Content.Owner && other.Written <= Own.Id.Created && !IsOfAnotherGroup(other));

    /// <summary>Returns true if a holder is known to have none of this directory's virtual shards.</summary>
    public bool IsOfAnotherGroup(StoredHolder other) => Own.Content.Shards is { } own && other.Content.Shards?.Overlaps(own) == false;

    /// <summary>Returns true if the server of a holder may be running.</summary>
    public bool IsLive(StoredHolder other) => Now is null || Now <= other.LiveUntil;

    /// <summary>Returns the blocks that a holder keeps, and that this directory neither lists nor has released.</summary>
    public IEnumerable<BlockId> LackedFrom(StoredHolder other)
    {
        HolderFile own = Own.Content;
        HashSet<UInt128?> digests = [.. own.Blocks.Values.Where(digest => digest > 0)]; // a restored backup has the same samples under other ids
        return other.Content.Blocks.Where(block => !digests.Contains(block.Value)).Select(block => block.Key)
            .Where(block => other.Content.Keeps(block) && !own.Blocks.ContainsKey(block) && !own.Released.ContainsKey(block));
    }

    /// <summary>Returns another holder.</summary>
    /// <exception cref="TierCommandException">There is none of that name.</exception>
    public StoredHolder Find(string name) => Others.FirstOrDefault(other => other.Id.ToString() == name)
        ?? throw new TierCommandException($"The storage tier has no holder \"{name}\". tsdb tier status lists them.") { IsNotFound = true };
}
