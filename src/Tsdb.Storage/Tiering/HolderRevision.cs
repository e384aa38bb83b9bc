using System.Globalization;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>One object of a holder. The revision with the highest number counts.</summary>
/// <remarks>A holder is never overwritten, because a store may complete a request that has timed out after later ones.</remarks>
/// <param name="Holder">The holder's id.</param>
/// <param name="Number">The number of the revision.</param>
/// <param name="Written">When it was written, by the store's clock.</param>
internal sealed record HolderRevision(BlockId Holder, long Number, DateTimeOffset Written)
{
    /// <summary>The name of the object.</summary>
    public string Name => ObjectNames.HolderOf(Holder, Number);

    /// <summary>Lists the revisions of each holder, oldest first.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The store is unavailable.</exception>
    public static async Task<ILookup<BlockId, HolderRevision>> ListAsync(TierStore store, CancellationToken cancellationToken) =>
        (await store.ListAsync(ObjectNames.Holders, cancellationToken).ConfigureAwait(false))
            .Select(TryParse).OfType<HolderRevision>().OrderBy(revision => revision.Number).ToLookup(revision => revision.Holder);

    /// <summary>Deletes revisions in the given order.</summary>
    /// <inheritdoc cref="ListAsync" path="/exception"/>
    public static async Task DeleteAsync(TierStore store, IEnumerable<HolderRevision> revisions, CancellationToken cancellationToken)
    {
        foreach (HolderRevision revision in revisions)
        {
            await store.DeleteAsync(revision.Name, cancellationToken).ConfigureAwait(false);
        }
    }

    private static HolderRevision? TryParse(StoredObject listed) =>
        listed.Name.Split('.', 2) is var parts && BlockId.TryParse(parts[0], out BlockId holder)
        && long.TryParse(parts.ElementAtOrDefault(1) ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? new HolderRevision(holder, number, listed.Written)
            : null;
}
