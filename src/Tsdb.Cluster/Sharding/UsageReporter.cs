using System.Runtime.CompilerServices;
using Grpc.Core;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Storage;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Statistics;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Sharding;

/// <summary>Exchanges this node's tenant usage with the home primary, so that limits apply to the whole cluster. Not thread-safe.</summary>
/// <remarks>A limit can be exceeded by what arrives between two exchanges. Fixed shares per group would reject valid series after scaling out.</remarks>
/// <param name="context">This member.</param>
/// <param name="board">The board, if this node is the home primary.</param>
internal sealed class UsageReporter(GroupContext context, UsageBoard board)
{
    private readonly ConditionalWeakTable<TenantStore, Exchange> _last = [];
    private UsageReport? _lastReply; // the baseline of the sample counts

    /// <summary>Runs one exchange. The limits keep their last values while the home primary is unreachable.</summary>
    public async Task ExchangeAsync(StorageEngine storage, CancellationToken cancellationToken)
    {
        GroupView group = context.Group;
        bool isPrimary = context.TermIn(group) is not null;
        (TenantStore Tenant, Exchange Last)[] tenants = [.. storage.Tenants.Select(tenant => (tenant, _last.GetOrCreateValue(tenant)))];
        var report = new UsageReport { Group = group.Number.Value, IsPrimary = isPrimary };
        foreach ((TenantStore tenant, Exchange last) in tenants)
        {
            long series = tenant.MaxSeries is null ? tenant.Usage.Local.Series : await CountOwnedAsync(storage, tenant, group, last).ConfigureAwait(false);
            long samples = tenant.WrittenSamples + tenant.RefusedSeries;
            report.Tenants[tenant.Id.Value] = new TenantLoad { Samples = samples - last.Reported, Series = series, Bytes = tenant.Usage.Local.Bytes };
            last.Reported = samples;
        }

        if (await TrySendAsync(report, group.Map, cancellationToken).ConfigureAwait(false) is not { } reply)
        {
            _lastReply = null; // the board may or may not have counted this report
            return;
        }

        foreach ((TenantStore tenant, Exchange last) in tenants)
        {
            TenantLoad others = reply.Tenants[tenant.Id.Value];
            long own = report.Tenants[tenant.Id.Value].Samples;
            long before = _lastReply?.Tenants.GetValueOrDefault(tenant.Id.Value)?.Samples ?? 0;
            tenant.Usage.CountOthers(reply.Instance == _lastReply?.Instance ? others.Samples - before - own : 0);
            tenant.Usage.Others = new TenantSize(others.Series, others.Bytes);
            tenant.Writer.OtherSeries = others.Series - last.Foreign;
        }

        _lastReply = reply;
    }

    // The head keeps the series of moved shards until they are evicted, and has those of arriving shards early.
    private static async Task<long> CountOwnedAsync(StorageEngine storage, TenantStore tenant, GroupView group, Exchange last)
    {
        EngineAppender appender = storage.Stored.Appender;
        (long Version, long Evictions) state = (group.Map.Version, appender.Forgettings);
        if (group.Map.LastMove > 0 && (state != last.CountedAt || group.Map.Moves.Any(move => move.IsActive && move.To == group.Number)))
        {
            last.Foreign = await DedicatedThread.RunAsync(() => appender.CountSeries(tenant.Namespaces, ShardSet.All.Except(group.OwnedSeries)))
                .ConfigureAwait(false);
            last.CountedAt = state;
        }

        return Math.Max(0, appender.CountSeries(tenant.Namespaces) - last.Foreign);
    }

    private async Task<UsageReport?> TrySendAsync(UsageReport report, ShardMap map, CancellationToken cancellationToken)
    {
        try
        {
            return context.IsSelf(map.Home.Primary)
                ? board.Exchange(report, map)
                : await context.ClientOf(map.Home.Primary!).ShareUsageAsync(report, cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException)
        {
            return null;
        }
    }

    private sealed class Exchange
    {
        public long Reported { get; set; } // this node's samples

        public long Foreign { get; set; } // the head series of shards that the group does not own

        public (long Version, long Evictions) CountedAt { get; set; }
    }
}
