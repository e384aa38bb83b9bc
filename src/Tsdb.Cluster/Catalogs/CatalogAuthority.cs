using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Storage.Tenants;

namespace Tsdb.Cluster.Catalogs;

/// <summary>Changes and serves the catalog of a sharded cluster, on the primary of the group that owns virtual shard 0. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
internal sealed class CatalogAuthority(GroupContext context)
{
    private const int MaxVersions = 256; // they share most of their memory; a caller with an older one gets the whole catalog

    private readonly Lock _gate = new(); // guards the versions
    private readonly List<(ulong Version, Catalog Catalog)> _served = [];
    private volatile Replicated? _replicated;

    /// <summary>Serves a request. A failure is its only reply.</summary>
    public async IAsyncEnumerable<CatalogReply> ExchangeAsync(CatalogRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (Catalog? catalog, ShardFailure? failure) = (null, null);
        try
        {
            await context.Storage.RunAsync(
                async (storage, stop) => catalog = await TryApplyAsync(storage, request, stop).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
        }
        catch (TsdbException error)
        {
            failure = ShardFailures.Of(error);
        }

        if (catalog is null)
        {
            yield return new CatalogReply { Failure = failure ?? ShardFailures.Misrouted(context, request.MapVersion, "It is not serving the schema now.") };
            yield break;
        }

        (ulong version, Catalog? known) = Remember(catalog, request.Known);
        foreach (CatalogPart part in catalog.PartsSince(known))
        {
            yield return new CatalogReply { Part = part };
        }

        yield return new CatalogReply { Version = version };
    }

    private static async Task ChangeAsync(StoredData stored, CatalogRequest request)
    {
        stored.Schema.Register(Catalog.Decode(request.Registrations));
        if (request.Change is { } change)
        {
            stored.Schema.Update(state => state.With(Catalog.Decode(change.Edits)));
            await Task.Run(() => stored.Databases.Remove(change.RemovedDatabases)).ConfigureAwait(false);
            await Catalog.AddNamesAsync(stored, change.Databases).ConfigureAwait(false);
        }
    }

    // Returns null unless this node is the authority.
    private async Task<Catalog?> TryApplyAsync(StorageEngine storage, CatalogRequest request, CancellationToken cancellationToken)
    {
        Replicated current;
        using (context.Gate.Enter())
        {
            GroupView group = context.Group;
            if (context.TermIn(group) is not { } term || !group.Served.Contains(default))
            {
                return null;
            }

            if (request.Change is not null || !request.Registrations.IsEmpty)
            {
                cancellationToken.ThrowIfCancellationRequested(); // the caller may have sent a retry, and later changes
                term.ThrowIfTooFew();
                await ChangeAsync(storage.Stored, request).ConfigureAwait(false);
            }

            current = new Replicated(term, Catalog.Of(storage.Stored));
        }

        // A writer does not register a field that it finds here, so it must not find one that a failover can lose. Without a lease, only the replicas'
        // acknowledgment shows that this node is still the primary.
        if ((request.IsForWriters && current != _replicated) || context.StaleReason() is not null)
        {
            current.Term.ThrowIfTooFew();
            await storage.ReplicateAsync(current.Term, cancellationToken).ConfigureAwait(false);
            _replicated = current;
        }

        return current.Catalog;
    }

    private (ulong Version, Catalog? Known) Remember(Catalog catalog, ulong knownVersion)
    {
        lock (_gate)
        {
            Catalog? known = _served.FindLast(served => served.Version == knownVersion).Catalog;
            if (_served.Count == 0 || _served[^1].Catalog != catalog)
            {
                _served.RemoveRange(0, _served.Count / MaxVersions);
                _served.Add((BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1, catalog)); // differs from other primaries' versions
            }

            return (_served[^1].Version, known);
        }
    }

    private sealed record Replicated(InSyncReplicas Term, Catalog Catalog);
}
