using System.Collections.Concurrent;
using Grpc.Core;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Placement;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Catalogs;

/// <summary>Calls the <see cref="CatalogAuthority"/>, and keeps its last response, so that the next has only changes. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
/// <param name="local">The authority, if it is this node.</param>
internal sealed class CatalogClient(GroupContext context, CatalogAuthority local)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly ShardSet Home = ShardSet.Of([default]);

    private readonly ConcurrentDictionary<StateKind, HashedRecords> _state = [];
    private volatile Copy _known = new(0, Catalog.Empty, HashedRecords.None, []);

    /// <summary>The catalog of the last response; null before the first.</summary>
    public Catalog? Last => _known is { Version: not 0 } known ? known.Catalog : null;

    /// <summary>Sends a request, and returns the catalog after it.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The group is unavailable. The request may have been applied.</exception>
    public async Task<Catalog> ExchangeAsync(CatalogRequest request, CancellationToken cancellationToken) =>
        (await SendAsync(request, cancellationToken).ConfigureAwait(false)).Catalog;

    /// <summary>Returns the authority's state records of any kind. They are streamed only if they have changed.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The group is unavailable.</exception>
    public async Task<StateRecord[]> ReadStateAsync(StateKind kind, CancellationToken cancellationToken)
    {
        HashedRecords known = _state.GetValueOrDefault(kind, HashedRecords.None);
        Copy received = await SendAsync(new CatalogRequest { StateKind = (uint)kind, KnownState = known.Hash }, cancellationToken).ConfigureAwait(false);
        return (received.State.Hash == known.Hash ? known : _state[kind] = received.State).Records;
    }

    /// <summary>Returns the schema, and a revision of its retention policies that no failover can lose.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The group is unavailable.</exception>
    public async Task<(SchemaState Schema, byte[] Revision)> ReadPoliciesAsync(CancellationToken cancellationToken)
    {
        Copy copy = await SendAsync(new CatalogRequest { IsForWriters = true, WantsRevision = true }, cancellationToken).ConfigureAwait(false);
        return (copy.Catalog.Schema, copy.Revision);
    }

    private async Task<Copy> SendAsync(CatalogRequest request, CancellationToken cancellationToken)
    {
        Copy? received = null;
        await new ShardFanOut(context, AttemptAsync, cancellationToken).RunAsync(Home).ConfigureAwait(false);
        return _known = received!;

        async Task AttemptAsync(GroupView group, ShardSet shards)
        {
            Copy known = _known;
            var attempt = new CatalogRequest(request) { Known = known.Version, MapVersion = group.Map.Version };
            received = await context.CallPrimaryAsync(group, ServeAsync, CallAsync, Timeout, cancellationToken).ConfigureAwait(false);

            Task<Copy> ServeAsync() => ReadAsync(local.ExchangeAsync(attempt, cancellationToken), known.Catalog, group);

            async Task<Copy> CallAsync(Member primary, CallOptions options)
            {
                using AsyncServerStreamingCall<CatalogReply> call = context.ClientOf(primary).ExchangeCatalog(attempt, options);
                return await ReadAsync(call.ResponseStream.ReadAllAsync(options.CancellationToken), known.Catalog, group).ConfigureAwait(false);
            }
        }
    }

    private async Task<Copy> ReadAsync(IAsyncEnumerable<CatalogReply> replies, Catalog catalog, GroupView group)
    {
        (CatalogReply last, List<StateRecord> records) = (new(), []);
        await foreach (CatalogReply reply in replies.ConfigureAwait(false))
        {
            catalog = reply.Failure is { } failure ? throw failure.ToException(context, group.Name) : reply.Part is { } part ? catalog.With(part) : catalog;
            records.AddRange(StateCodec.Decode(reply.State.Span));
            last = reply;
        }

        return last.Version != 0
            ? new Copy(last.Version, catalog, new HashedRecords(last.StateHash, [.. records]), last.Revision.ToByteArray())
            : throw new GroupDownException("Its response was incomplete.", isTransient: true);
    }

    private sealed record Copy(ulong Version, Catalog Catalog, HashedRecords State, byte[] Revision);
}
