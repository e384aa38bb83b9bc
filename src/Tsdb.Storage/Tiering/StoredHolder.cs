using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>A holder as it was read from the store.</summary>
/// <param name="Revisions">Its objects, oldest first.</param>
/// <param name="Content">What the last one lists.</param>
internal sealed record StoredHolder(IReadOnlyList<HolderRevision> Revisions, HolderFile Content)
{
    private const int MaxListings = 5;

    /// <summary>Its name.</summary>
    public BlockId Id => Revisions[^1].Holder;

    /// <summary>When it was last written, by the store's clock.</summary>
    public DateTimeOffset Written => Revisions[^1].Written;

    /// <summary>Reads all holders.</summary>
    /// <exception cref="Model.Errors.TsdbException">The store is unavailable, or a holder cannot be read.</exception>
    public static async Task<IReadOnlyList<StoredHolder>> ReadAllAsync(TierStore store, CancellationToken cancellationToken)
    {
        var holders = new List<StoredHolder>();
        foreach (IGrouping<BlockId, HolderRevision> listed in await HolderRevision.ListAsync(store, cancellationToken).ConfigureAwait(false))
        {
            if (await TryReadAsync(store, [.. listed], cancellationToken).ConfigureAwait(false) is { } holder)
            {
                holders.Add(holder);
            }
        }

        return holders;
    }

    // A listed revision is missing if its owner has since written newer ones. Null if the whole holder was deleted.
    private static async Task<StoredHolder?> TryReadAsync(TierStore store, HolderRevision[] revisions, CancellationToken cancellationToken)
    {
        for (int listing = 1; revisions is [.., var last]; listing++)
        {
            if (await store.TryReadAsync(last.Name, cancellationToken).ConfigureAwait(false) is { } bytes)
            {
                return new StoredHolder(revisions, HolderFile.Decode(bytes, $"{store.Address}/{last.Name}"));
            }

            revisions = listing < MaxListings
                ? [.. (await HolderRevision.ListAsync(store, cancellationToken).ConfigureAwait(false))[last.Holder]]
                : throw store.Unavailable($"It lists {last.Name}, but does not return it.");
        }

        return null;
    }
}
