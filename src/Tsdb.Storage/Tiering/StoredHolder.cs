using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>A holder as it was read from the store.</summary>
/// <param name="Revisions">Its objects, oldest first.</param>
/// <param name="Content">What the last one lists; nothing if it is unreadable.</param>
/// <param name="Error">Why it is unreadable, so that it may need any block; otherwise null.</param>
internal sealed record StoredHolder(IReadOnlyList<HolderRevision> Revisions, HolderFile Content, TsdbException? Error = null)
{
    private const int MaxListings = 5;
    private const int RenewalsPerLease = 4;

    private static readonly TimeSpan MaxLease = TimeSpan.FromMinutes(20);
    private static readonly HolderFile Unknown = new(default, "", null, ImmutableDictionary<BlockId, UInt128?>.Empty);

    /// <summary>Its name.</summary>
    public BlockId Id => Revisions[^1].Holder;

    /// <summary>When it was last written, by the store's clock.</summary>
    public DateTimeOffset Written => Revisions[^1].Written;

    /// <summary>Its grace period; the default if it records none.</summary>
    public TimeSpan Grace => Content.Grace ?? TierOptions.DefaultGrace;

    /// <summary>Until when its server counts as running, by the store's clock. By default, release 0.3.0 writes its holder every 6 h.</summary>
    public DateTimeOffset LiveUntil => Written + (Content.Grace is { } grace ? RenewalIntervalOf(grace) * RenewalsPerLease : Grace / 2);

    /// <summary>Returns how often a running server with a grace period writes its holder.</summary>
    public static TimeSpan RenewalIntervalOf(TimeSpan grace) => (grace < MaxLease ? grace : MaxLease) / RenewalsPerLease;

    /// <summary>Reads all holders.</summary>
    /// <exception cref="UnavailableException">The store does not list them.</exception>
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

    /// <summary>Reads one holder; null if the store has none of that name.</summary>
    /// <inheritdoc cref="ReadAllAsync" path="/exception"/>
    public static async Task<StoredHolder?> TryReadAsync(TierStore store, BlockId id, CancellationToken cancellationToken) =>
        await TryReadAsync(store, [.. (await HolderRevision.ListAsync(store, cancellationToken).ConfigureAwait(false))[id]], cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Its name and its owner, for messages.</summary>
    public override string ToString() => Error is null ? $"{Id} ({Content.Owner})" : $"{Id} (unreadable)";

    // A listed revision is missing if its owner has since written newer ones. Null if the whole holder was deleted.
    private static async Task<StoredHolder?> TryReadAsync(TierStore store, HolderRevision[] revisions, CancellationToken cancellationToken)
    {
        try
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
        catch (TsdbException failure)
        {
            return new StoredHolder(revisions, Unknown, failure);
        }
    }
}
