using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Cluster.Sharding;

/// <summary>Creates the snapshots of this node and of the whole cluster. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
internal sealed class ShardSnapshots(GroupContext context)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private ShardsFile? _described;

    /// <summary>Keeps the file SHARDS of the data directory current, for a backup of the stopped node. Call periodically, one call at a time.</summary>
    public Task DescribeDirectoryAsync()
    {
        if (context.Group is { Number.Value: > 0 } group && Describe(group) is var file && file != _described)
        {
            file.Write(context.Files, context.DataDirectory);
            _described = file;
        }

        return Task.CompletedTask;
    }

    /// <summary>Snapshots this node. In a sharded cluster the snapshot names the virtual shards that the node owned throughout.</summary>
    /// <exception cref="UnavailableException">The snapshot failed, or some of the shards were moved meanwhile.</exception>
    public async Task<SnapshotReply> CreateLocalAsync(bool withMemory, bool isForTransfer, CancellationToken cancellationToken)
    {
        var reply = new SnapshotReply();
        await context.Storage.RunAsync(
            async (storage, stop) =>
            {
                ShardPurge lastPurge = storage.LastPurge;
                GroupView group = context.Group;
                ShardsFile? file = group.Map.IsSharded ? Describe(group) : null;
                reply.Path = Path.GetFullPath(await storage.SnapshotAsync(withMemory, isForTransfer, stop).ConfigureAwait(false));
                reply.Shards = ByteString.CopyFrom(group.OwnedSeries.ToBytes());
                try
                {
                    if (lastPurge.IsFollowedByPurgeOf(group.OwnedSeries))
                    {
                        throw new IOException("Virtual shards were moved away meanwhile.");
                    }

                    file?.Write(context.Files, reply.Path);
                }
                catch (IOException failure)
                {
                    context.Files.DeleteDirectory(reply.Path);
                    throw new UnavailableException($"The snapshot could not be completed: {failure.Message}", RetryAfter);
                }
            },
            cancellationToken).ConfigureAwait(false);
        return reply;
    }

    /// <summary>Like <see cref="CreateLocalAsync"/>, if this node holds every acknowledged write of its group.</summary>
    public Task<SnapshotReply> CreateCurrentAsync(CancellationToken cancellationToken) =>
        (context.StaleReason() ?? context.FindLack(context.Group, ShardSet.All)) is { } reason
            ? throw new UnavailableException(reason, RetryAfter)
            : CreateLocalAsync(withMemory: true, isForTransfer: false, cancellationToken);

    /// <summary>Snapshots one in-sync member of each group that owns virtual shards. Together they hold every write that was acknowledged before.</summary>
    /// <exception cref="ClusterException">Shards are being moved or have no owner, or a group is unavailable. The message lists leftover snapshots.</exception>
    public async Task<GroupSnapshot[]> CreateAllAsync(CancellationToken cancellationToken)
    {
        ShardMap map = context.Map;
        if (!map.IsSettled || map.Owners.ShardsOf(default).Count > 0)
        {
            throw new ClusterException("A cluster snapshot needs an owner for every virtual shard, and no moves. Wait for them, or run tsdb cluster cancel.");
        }

        (GroupSnapshot? Snapshot, string? Error)[] groups = await Task.WhenAll(
            map.Views.Where(group => group.Owned.Count > 0).Select(group => CreateAsync(group, cancellationToken))).ConfigureAwait(false);
        GroupSnapshot[] created = [.. groups.Select(group => group.Snapshot).OfType<GroupSnapshot>()];
        bool hasMoved = created.Any(snapshot => !snapshot.Shards.Equals(map.ViewOf(map.FindGroup(snapshot.Group)!.Number).OwnedSeries));
        string? error = groups.Select(group => group.Error).FirstOrDefault(error => error is not null) ?? (hasMoved ? "Shards were moved meanwhile." : null);
        return error is null ? created : throw new ClusterException(
            $"The cluster snapshot is incomplete. {error}{string.Concat(created.Select(snapshot => $" Delete {snapshot.Path} on {snapshot.Address}."))}");
    }

    private ShardsFile Describe(GroupView group) =>
        new(group.Name, group.OwnedSeries.Intersect(context.Held?.Complete ?? ShardSet.All), group.Map.LabelsDatabases, group.Map.UnifiesDefault);

    // The primary first, so that successive backups share their blocks.
    private async Task<(GroupSnapshot? Snapshot, string? Error)> CreateAsync(GroupView group, CancellationToken cancellationToken)
    {
        string? error = null;
        foreach (Member member in group.Replicas.Where(group.IsInSync).Prepend(group.Primary!))
        {
            try
            {
                SnapshotReply reply = await context.ClientOf(member).SnapshotAsync(
                    new SnapshotRequest(), deadline: (context.Time.GetUtcNow() + CallTimeout).UtcDateTime, cancellationToken: cancellationToken)
                    .ConfigureAwait(false);
                return (new GroupSnapshot(group.Name, member.Address, reply.Path, ShardSet.FromBytes(reply.Shards.Span)), null);
            }
            catch (RpcException failure) when (!cancellationToken.IsCancellationRequested)
            {
                error ??= $"Shard group {group.Name} is unavailable: {CallFailure.Describe(member.Url, failure)}";
            }
        }

        return (null, error);
    }
}
