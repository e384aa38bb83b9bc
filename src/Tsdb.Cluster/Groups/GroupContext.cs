using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Repair;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Groups;

/// <summary>The dependencies that the sharding components of a member share.</summary>
/// <param name="Node">This node.</param>
/// <param name="Latest">The newest shard map.</param>
/// <param name="Replica">This node's data and role.</param>
/// <param name="StaleReason">Returns why this node's data may lack acknowledged writes; null if it does not.</param>
/// <param name="Time">The clock.</param>
/// <param name="Log">The server log.</param>
internal sealed record GroupContext(ClusterNode Node, LatestMap Latest, Replica Replica, Func<string?> StaleReason, TimeProvider Time, ILogger Log)
    : IAsyncDisposable
{
    private readonly SentBytes _sent = new();

    public required IFileSystem Files { get; init; }

    public required string DataDirectory { get; init; }

    /// <summary>The rate at which this node sends stored samples for a move.</summary>
    public required long MoveBytesPerSecond { get; init; }

    /// <summary>Runs a read of this node's data.</summary>
    public required RunQueryPart RunRead { get; init; }

    /// <summary>Has the Raft leader decide a step of a move, and returns the map afterwards. Retries until it is canceled.</summary>
    public required Func<MoveReport, CancellationToken, Task<ShardMap>> ReportMoveAsync { get; init; }

    /// <summary>This node's storage engine.</summary>
    public StorageLease Storage { get; } = new();

    /// <summary>Orders the routed writes against fences.</summary>
    public OwnershipGate Gate { get; } = new();

    public GroupHealth Health { get; } = new(Node.Peers, Latest, Time, Log);

    /// <summary>What this node's data has; null until its primary has recorded that.</summary>
    public HeldShards? Held { get; private set; }

    /// <summary>The newest shard map.</summary>
    public ShardMap Map => Latest.Value;

    /// <summary>This node's shard group in the newest map; empty unless it is a data node.</summary>
    public GroupView Group => GroupIn(Map);

    /// <summary>Returns this node's shard group; empty unless it is a data node.</summary>
    public GroupView GroupIn(ShardMap map) => map.GroupOf(map.Find(Node.Identity.Id.Value)?.Number ?? default);

    /// <summary>The replicas of the current term; null unless this node is the serving primary of a group.</summary>
    public InSyncReplicas? TermIn(GroupView group) => IsSelf(group.Primary) ? Replica.InSync : null;

    /// <summary>Attaches the open engine.</summary>
    public void Open(StorageEngine storage)
    {
        storage.Stored.State.Observe(StateKind.HeldShards, records => Held = records.LastOrDefault()?.Value is { } value ? HeldShards.Decode(value) : null);
        if (Group is var group && IsSelf(group.Primary) && !group.Replicas.Any(group.IsInSync))
        {
            storage.Stored.Incarnations.TrustStartupRegistry();
        }

        Storage.Open(storage);
    }

    /// <summary>On the primary, one call at a time: durably changes <see cref="Held"/>.</summary>
    public ValueTask RecordAsync(StorageEngine storage, HeldShards held, CancellationToken cancellationToken)
    {
        storage.Stored.State.Write((held with { Stored = held.Stored.Union(Group.Owned), MapVersion = Map.Version }).Encode());
        return storage.Stored.State.SaveAsync(StateKind.HeldShards, cancellationToken);
    }

    /// <summary>Returns why this node cannot serve some virtual shards although its group owns them; null if it can.</summary>
    public string? FindLack(GroupView group, ShardSet shards) => Held is { } held && held.LackedBy(group).Overlaps(shards) ? held.FindMismatch(group) : null;

    /// <summary>Returns why the replicas keep this primary from acknowledging writes; null if they do not.</summary>
    public string? FindWriteObstacle(GroupView group, InSyncReplicas term) => term.RejectReason
        ?? (group.Replicas.FirstOrDefault(replica => term.IsAwaited(new(replica.Id)) && Node.Peers.IsDown(replica.Url)) is { } awaited
            ? $"Its replica {awaited.Address} is unreachable, and cannot leave the in-sync set without the Raft quorum."
            : null);

    /// <summary>Rejects a write for which there are too few replicas, or which would wait for one although the group is already down.</summary>
    public void ThrowIfObstructed(GroupView group, InSyncReplicas term)
    {
        term.ThrowIfTooFew();
        if (Health.FindOutage(group) is not null && FindWriteObstacle(group, term) is { } obstacle)
        {
            throw new UnavailableException(obstacle, TimeSpan.FromSeconds(1)) { IsFailover = true };
        }
    }

    /// <summary>Calls the primary of a group.</summary>
    /// <param name="group">The group.</param>
    /// <param name="local">Serves the call if this node is the primary.</param>
    /// <param name="remote">Calls another node, with a deadline and a token that is canceled if the call is abandoned.</param>
    /// <param name="timeout">Sets the deadline; null for none.</param>
    /// <param name="cancellationToken">Abandons a remote call.</param>
    /// <exception cref="GroupDownException">The call failed, or the group has another primary by now, or is down.</exception>
    public async Task<T> CallPrimaryAsync<T>(
        GroupView group, Func<Task<T>> local, Func<Member, CallOptions, Task<T>> remote, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        Member primary = group.Primary!;
        if (IsSelf(primary))
        {
            return await local().ConfigureAwait(false);
        }

        Health.ThrowIfUnreachable(group);
        using var abandoned = new CancellationTokenSource();
        Task<T> call = remote(primary, new CallOptions(deadline: (Time.GetUtcNow() + timeout)?.UtcDateTime, cancellationToken: abandoned.Token));
        try
        {
            return await AwaitPrimaryAsync(group, call, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            throw new GroupDownException(CallFailure.Describe(primary.Url, failure), isTransient: true);
        }
        finally
        {
            await (call.IsCompleted ? Task.CompletedTask : abandoned.CancelAsync()).ConfigureAwait(false);
        }
    }

    public bool IsSelf(Member? member) => member?.Id == Node.Identity.Id.Value;

    public Shards.ShardsClient ClientOf(Member member) => new(Node.Channels.To(member.Url));

    /// <summary>Makes a member fetch a map without waiting for gossip, and returns true if it has that map or a newer one.</summary>
    public async Task<bool> PushMapAsync(Member member, long version) =>
        (await Node.Peers.ProbeAsync(member.Url, PeerMonitor.Timeout, awaitSettings: version).ConfigureAwait(false)).Reply?.Member?.MapVersion >= version;

    /// <summary>Waits until every replica of this primary that may serve reads without a warning has a map.</summary>
    public async Task PushMapToReplicasAsync(InSyncReplicas term, long version, CancellationToken cancellationToken)
    {
        while (!(await Task.WhenAll(Group.Replicas.Where(replica => term.IsAwaited(new(replica.Id))).Select(replica => PushMapAsync(replica, version)))
            .WaitAsync(cancellationToken).ConfigureAwait(false)).All(hasMap => hasMap))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Counts the payload that this node sends to another: kind is write, query or move.</summary>
    public void CountSent(string kind, long bytes) => _sent.Add(kind, bytes);

    /// <summary>Cancels and awaits the calls that use the storage engine.</summary>
    public async ValueTask DisposeAsync()
    {
        await Storage.DisposeAsync().ConfigureAwait(false);
        _sent.Dispose();
        Health.Dispose();
    }

    private async Task<T> AwaitPrimaryAsync<T>(GroupView group, Task<T> call, CancellationToken cancellationToken)
    {
        Member primary = group.Primary!;
        for (ShardMap map = group.Map; !call.IsCompleted; map = Map)
        {
            if (map.ViewOf(group.Number).Primary?.Number != primary.Number)
            {
                throw new GroupDownException($"{primary.Address} is no longer its primary.", isTransient: true);
            }

            Health.ThrowIfUnreachable(group);
            await Task.WhenAny(call, Latest.WhenNewerThan(map), Health.WhenAnyIsDown).WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return await call.ConfigureAwait(false);
    }
}
