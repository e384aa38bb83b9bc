using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>A holder as it was read from the store.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Written">When it was written, by the store's clock.</param>
/// <param name="Content">What it lists.</param>
internal sealed record StoredHolder(BlockId Id, DateTimeOffset Written, HolderFile Content)
{
    /// <summary>Reads all holders.</summary>
    /// <exception cref="Model.Errors.TsdbException">The store is unavailable, or a holder cannot be read.</exception>
    public static async Task<IReadOnlyList<StoredHolder>> ReadAllAsync(TierStore store, CancellationToken cancellationToken)
    {
        var holders = new List<StoredHolder>();
        foreach (StoredObject listed in await store.ListAsync(ObjectNames.Holders, cancellationToken).ConfigureAwait(false))
        {
            if (BlockId.TryParse(listed.Name, out BlockId id)
                && await store.TryReadAsync(ObjectNames.HolderOf(id), cancellationToken).ConfigureAwait(false) is { } bytes)
            {
                holders.Add(new StoredHolder(id, listed.Written, HolderFile.Decode(bytes, $"{store.Address}/{ObjectNames.HolderOf(id)}")));
            }
        }

        return holders;
    }
}
