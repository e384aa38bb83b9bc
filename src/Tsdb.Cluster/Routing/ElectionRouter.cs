using Google.Protobuf;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Elections;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage;
using Tsdb.Storage.Elections;

namespace Tsdb.Cluster.Routing;

/// <summary>Takes the claims of HA replicas to the home primary, and serves them there. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
internal sealed class ElectionRouter(GroupContext context)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly ShardSet Home = ShardSet.Of([default]);

    /// <inheritdoc cref="IReplicaElections.ClaimAsync"/>
    public async Task<ClaimResult[]> ClaimAsync(TenantId tenant, IReadOnlyList<ReplicaClaim> claims, ElectionRules rules, CancellationToken cancellationToken)
    {
        var request = new ElectionRequest { Tenant = tenant.Value, TimeoutMs = rules.TimeoutMs, MaxClusters = rules.MaxClusters };
        request.Claims.AddRange(claims.Select(claim => new ElectionRequest.Types.Claim
        {
            Cluster = claim.Cluster,
            Replica = claim.Replica,
            OldestMs = claim.OldestMs,
            NewestMs = claim.NewestMs,
            Kind = (int)claim.Kind,
        }));
        ElectionReply? reply = null;
        await new ShardFanOut(context, AttemptAsync, cancellationToken).RunAsync(Home).ConfigureAwait(false);
        return
        [
            .. reply!.Results.Select(result => new ClaimResult(
                result.Election.IsEmpty ? null : ElectionFormat.Decode(result.Election.Span), result.IsConfirmed, TimeSpan.FromMilliseconds(result.ValidMs))),
        ];

        async Task AttemptAsync(GroupView group, ShardSet shards)
        {
            var attempt = new ElectionRequest(request) { MapVersion = group.Map.Version };
            reply = await context.CallPrimaryAsync(
                group,
                () => ServeAsync(attempt, cancellationToken),
                (primary, options) => context.ClientOf(primary).ElectAsync(attempt, options).ResponseAsync,
                Timeout,
                cancellationToken).ConfigureAwait(false);
            if (reply.Failure is { } failure)
            {
                throw failure.ToException(context, group.Name);
            }
        }
    }

    /// <summary>Serves a request, which fails unless this node is the home primary.</summary>
    public async Task<ElectionReply> ServeAsync(ElectionRequest request, CancellationToken cancellationToken)
    {
        ClaimResult[]? results = null;
        try
        {
            await context.Storage.RunAsync(
                async (storage, stop) =>
                {
                    if (TryDecide(storage, request) is { } decided)
                    {
                        await storage.Stored.Elections.SaveAsync(stop).ConfigureAwait(false);
                        results = decided;
                    }
                },
                cancellationToken).ConfigureAwait(false);
        }
        catch (TsdbException error)
        {
            return new ElectionReply { Failure = ShardFailures.Of(error) };
        }

        return results is null
            ? new ElectionReply { Failure = ShardFailures.Misrouted(context, request.MapVersion, "It is not deciding HA elections now.") }
            : new ElectionReply { Results = { results.Select(ToMessage) } };
    }

    private static ElectionReply.Types.Result ToMessage(ClaimResult result) => new()
    {
        Election = result.Election is { } election ? UnsafeByteOperations.UnsafeWrap(ElectionFormat.Encode(election)) : ByteString.Empty,
        IsConfirmed = result.IsConfirmed,
        ValidMs = (long)result.ValidFor.TotalMilliseconds,
    };

    private ClaimResult[]? TryDecide(StorageEngine storage, ElectionRequest request)
    {
        using (context.Gate.Enter()) // a move takes only the records before its fence
        {
            GroupView group = context.Group;
            if (context.TermIn(group) is not { } term || !group.Served.Contains(default))
            {
                return null;
            }

            if (context.FindLack(group, Home) is { } lack)
            {
                throw new UnavailableException(lack, TimeSpan.FromSeconds(1));
            }

            var tenant = new TenantId(request.Tenant);
            context.ThrowIfObstructed(group, term);
            storage.Tenant(tenant).Writer.ThrowIfClosed();
            storage.Stored.Incarnations.ThrowIfForeign(tenant);
            return storage.Stored.Elections.Decide(
                tenant,
                [.. request.Claims.Select(claim => new ReplicaClaim(claim.Cluster, claim.Replica, claim.OldestMs, claim.NewestMs, (ClaimKind)claim.Kind))],
                new ElectionRules(request.TimeoutMs, request.MaxClusters, context.Time));
        }
    }
}
