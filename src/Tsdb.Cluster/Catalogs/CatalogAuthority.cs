using System.Runtime.CompilerServices;
using Google.Protobuf;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage;
using Tsdb.Storage.Retention;
using Tsdb.Storage.State;
using Tsdb.Storage.Tenants;

namespace Tsdb.Cluster.Catalogs;

/// <summary>Changes and serves the catalog of a sharded cluster, on the primary of the group that owns virtual shard 0. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
internal sealed class CatalogAuthority(GroupContext context)
{
    private const int MaxVersions = 256; // they share most of their memory; a caller with an older one gets the whole catalog

    private readonly Lock _gate = new(); // guards the versions
    private readonly List<Replicated> _served = [];
    private volatile Replicated? _replicated;

    /// <summary>Serves a request. A failure is its only reply.</summary>
    public async IAsyncEnumerable<CatalogReply> ExchangeAsync(CatalogRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (Replicated? current, HashedRecords? state, ShardFailure? failure) = (null, null, null);
        try
        {
            await context.Storage.RunAsync(
                async (storage, stop) => (current, state) = await TryApplyAsync(storage, request, stop).ConfigureAwait(false),
                cancellationToken).ConfigureAwait(false);
        }
        catch (TsdbException error)
        {
            failure = ShardFailures.Of(error);
        }

        if (current is null || state is null)
        {
            yield return new CatalogReply { Failure = failure ?? ShardFailures.Misrouted(context, request.MapVersion, "It is not serving the schema now.") };
            yield break;
        }

        foreach (CatalogPart part in current.Catalog.PartsSince(Remember(current, request.Known)))
        {
            yield return new CatalogReply { Part = part };
        }

        foreach (byte[] batch in StateCodec.Encode(state.Hash == request.KnownState ? [] : state.Records))
        {
            yield return new CatalogReply { State = UnsafeByteOperations.UnsafeWrap(batch) };
        }

        yield return new CatalogReply { Version = current.Version, StateHash = state.Hash, Revision = current.Revision };
    }

    // The version is a hash, so that the callers' copies stay valid after a failover.
    private static Replicated Read(StoredData stored, InSyncReplicas term, bool wantsRevision)
    {
        lock (stored.State.Gate)
        {
            ulong hash = (ulong)(stored.State.TableOf(StateKind.Schema).Hash + stored.State.TableOf(StateKind.Database).Hash
                + stored.State.TableOf(StateKind.ConfirmedDuration).Hash);
            byte[] revision = wantsRevision ? PolicyRevisions.Advance(stored.State, stored.Schema.State) : PolicyRevisions.Of(stored.State);
            return new Replicated(term, Catalog.Of(stored), hash | 1, ByteString.CopyFrom(revision));
        }
    }

    // Returns nulls unless this node is the authority.
    private async Task<(Replicated?, HashedRecords?)> TryApplyAsync(StorageEngine storage, CatalogRequest request, CancellationToken cancellationToken)
    {
        Replicated current;
        HashedRecords state;
        using (context.Gate.Enter())
        {
            GroupView group = context.Group;
            if (context.TermIn(group) is not { } term || !group.Served.Contains(default) || storage.Stored.Incarnations.Deleted.Count > 0)
            {
                return default;
            }

            if (context.FindLack(group, ShardSet.Of([default])) is { } lack)
            {
                throw new UnavailableException(lack, TimeSpan.FromSeconds(1));
            }

            if (request.Change is not null || !request.Registrations.IsEmpty)
            {
                cancellationToken.ThrowIfCancellationRequested(); // the caller may have sent a retry, and later changes
                context.ThrowIfObstructed(group, term);
                storage.Stored.State.Write(storage.Stored.Schema.Registrations(Catalog.Decode(request.Registrations)));
                storage.Stored.State.Write(Catalog.RecordsOf(request.Change ?? new CatalogPart(), storage.Stored));
            }

            current = Read(storage.Stored, term, request.WantsRevision);
            state = request.StateKind == 0
                ? HashedRecords.None
                : storage.Stored.State.Read((StateKind)request.StateKind, table => new HashedRecords((ulong)table.Hash, [.. table.Records]));
        }

        // A writer does not register a field that it finds here, so it must not find one that a failover can lose. Without a lease, only the replicas'
        // acknowledgment shows that this node is still the primary.
        if ((request.IsForWriters && current != _replicated) || context.StaleReason() is not null)
        {
            context.ThrowIfObstructed(context.Group, current.Term);
            await storage.ReplicateAsync(current.Term, cancellationToken).ConfigureAwait(false);
            _replicated = current;
        }

        return (current, state);
    }

    // Returns the catalog that the caller has, if it is known.
    private Catalog? Remember(Replicated current, ulong knownVersion)
    {
        lock (_gate)
        {
            if (_served.LastOrDefault() != current)
            {
                _served.RemoveRange(0, _served.Count / MaxVersions);
                _served.Add(current);
            }

            return _served.FindLast(served => served.Version == knownVersion)?.Catalog;
        }
    }

    private sealed record Replicated(InSyncReplicas Term, Catalog Catalog, ulong Version, ByteString Revision);
}
