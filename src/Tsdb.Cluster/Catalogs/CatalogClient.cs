using Grpc.Core;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Catalogs;

/// <summary>Calls the <see cref="CatalogAuthority"/>, and keeps its last response, so that the next has only changes. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
/// <param name="local">The authority, if it is this node.</param>
internal sealed class CatalogClient(GroupContext context, CatalogAuthority local)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly ShardSet Home = ShardSet.Of([default]);

    private volatile Copy _known = new(0, Catalog.Empty);

    /// <summary>Sends a request, and returns the catalog after it.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The group is unavailable. The request may have been applied.</exception>
    public async Task<Catalog> ExchangeAsync(CatalogRequest request, CancellationToken cancellationToken)
    {
        Copy? received = null;
        await new ShardFanOut(context, AttemptAsync, cancellationToken).RunAsync(Home).ConfigureAwait(false);
        return (_known = received!).Catalog;

        async Task AttemptAsync(GroupView group, ShardSet shards)
        {
            Copy known = _known;
            var attempt = new CatalogRequest(request) { Known = known.Version, MapVersion = group.Map.Version };
            received = await (context.IsSelf(group.Primary)
                ? ReadAsync(local.ExchangeAsync(attempt, cancellationToken), known.Catalog, group)
                : CallAsync(attempt, known.Catalog, group, cancellationToken)).ConfigureAwait(false);
        }
    }

    // The call is abandoned when the group gets another primary.
    private async Task<Copy> CallAsync(CatalogRequest request, Catalog known, GroupView group, CancellationToken cancellationToken)
    {
        Member primary = group.Primary!;
        var options = new CallOptions(deadline: (context.Time.GetUtcNow() + Timeout).UtcDateTime, cancellationToken: cancellationToken);
        using AsyncServerStreamingCall<CatalogReply> call = context.ClientOf(primary).ExchangeCatalog(request, options);
        try
        {
            Task<Copy> reading = ReadAsync(call.ResponseStream.ReadAllAsync(cancellationToken), known, group);
            for (ShardMap map = group.Map; !reading.IsCompleted; map = context.Map)
            {
                await (map.ViewOf(group.Number).Primary?.Number == primary.Number
                    ? Task.WhenAny(reading, context.Latest.WhenNewerThan(map))
                    : throw new GroupDownException($"{primary.Address} is no longer its primary.", isTransient: true)).ConfigureAwait(false);
            }

            return await reading.ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new GroupDownException(CallFailure.Describe(primary.Url, failure), isTransient: true);
        }
    }

    private async Task<Copy> ReadAsync(IAsyncEnumerable<CatalogReply> replies, Catalog catalog, GroupView group)
    {
        ulong version = 0;
        await foreach (CatalogReply reply in replies.ConfigureAwait(false))
        {
            catalog = reply.Failure is { } failure ? throw failure.ToException(context, group.Name) : reply.Part is { } part ? catalog.With(part) : catalog;
            version = reply.Version;
        }

        return version != 0 ? new Copy(version, catalog) : throw new GroupDownException("Its response was incomplete.", isTransient: true);
    }

    private sealed record Copy(ulong Version, Catalog Catalog);
}
