using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Answers the nodes that follow this one. Safe for concurrent use.</summary>
/// <param name="replica">What this node is.</param>
/// <param name="identity">Tells callers by their certificates.</param>
/// <param name="files">The disk.</param>
/// <param name="time">The clock.</param>
internal sealed class FollowingService(Replica replica, NodeIdentity identity, IFileSystem files, TimeProvider time) : Protocol.Following.FollowingBase
{
    /// <inheritdoc/>
    public override Task<RoleReply> ShowRole(ShowRoleRequest request, ServerCallContext context)
    {
        NodeRole role = replica.Role;
        return Task.FromResult(new RoleReply
        {
            Term = role.Term,
            TakesWrites = role.Follows is null && !replica.IsReplaced(),
            Follows = role.Follows ?? "",
            Log = role.OwnLog(identity.Id),
        });
    }

    /// <inheritdoc/>
    public override Task<FindPlaceReply> FindPlace(FindPlaceRequest request, ServerCallContext context)
    {
        IReadOnlyList<TrailMark> trail = replica.Role.Trail;
        TrailMark? mark = TrailMark.FindBefore(trail, request.Source, Messages.ToPlaces(request.Places));
        return Task.FromResult(new FindPlaceReply
        {
            From = { (mark?.Own ?? []).Select(Messages.ToMessage) },
            Had = { (TrailMark.FindLast(trail, request.Source)?.Theirs ?? []).Select(Messages.ToMessage) },
        });
    }

    /// <inheritdoc/>
    public override Task Copy(CopyRequest request, IServerStreamWriter<CopyPart> responseStream, ServerCallContext context) => TryAsync(() =>
    {
        OpenSource source = replica.Source;
        source.Followers.Keep(NodeOf(context), places: null);
        return new FolderSender(source.Database, files, responseStream, time).RunAsync(context.CancellationToken);
    });

    /// <inheritdoc/>
    public override Task Follow(IAsyncStreamReader<Followed> requestStream, IServerStreamWriter<Step> responseStream, ServerCallContext context) =>
        TryAsync(() => SendAsync(requestStream, responseStream, context));

    /// <inheritdoc/>
    public override async Task<ReturnReply> Return(IAsyncStreamReader<ReturnPart> requestStream, ServerCallContext context)
    {
        ReturnedSamples? returned = null;
        int deletions = 0;
        await TryAsync(async () =>
        {
            while (await requestStream.MoveNext(context.CancellationToken).ConfigureAwait(false))
            {
                ReturnPart part = requestStream.Current;
                StorageEngine storage = replica.Source.Database.Storage;
                returned ??= new ReturnedSamples(storage.AppenderAlone, storage.Stored.Series, () => DeletionsOf(storage), (int)part.Shards);
                if (part.Deletion is { } deletion && await storage.TryRewriteAsync(
                    Messages.ToMatchers(deletion), Messages.ToRange(deletion), context.CancellationToken).ConfigureAwait(false))
                {
                    deletions++;
                }

                foreach (Records records in part.Records)
                {
                    await returned.ApplyAsync((int)records.Shard, records.Bytes.Memory, context.CancellationToken).ConfigureAwait(false);
                }
            }
        }).ConfigureAwait(false);
        return new ReturnReply { Samples = returned?.Count ?? 0, Deletions = deletions };
    }

    // Where writes wait for copies, nobody was told that one counts which only the returning server has: it may be older than any deletion here. A server
    // that had a standby acknowledged its writes alone, also those after a deletion.
    private IReadOnlyList<Tombstone> DeletionsOf(StorageEngine storage) => replica.Copies is null ? [] : storage.Log.Deletions;

    private async Task SendAsync(IAsyncStreamReader<Followed> requestStream, IServerStreamWriter<Step> responseStream, ServerCallContext context)
    {
        await requestStream.MoveNext(context.CancellationToken).ConfigureAwait(false);
        Followed begin = requestStream.Current;
        NodeId follower = NodeOf(context);
        OpenSource source = replica.Source;
        if (begin.Log != replica.Role.OwnLog(identity.Id))
        {
            throw new RpcException(new Status(StatusCode.Aborted, "Another log is here now."));
        }

        replica.Remember(begin.Address);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        Task listening = ListenAsync(requestStream, follower, source.Followers, ended.Token);
        try
        {
            var sender = new LogSender(source.Database, responseStream, () => replica.Role.Term, () => replica.Copies?.Counts(follower) ?? false, time);
            await sender.RunAsync(Messages.ToPlaces(begin.Places), ended.Token).ConfigureAwait(false);
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await listening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // The follower tells how far it has everything on its disk.
    private async Task ListenAsync(IAsyncStreamReader<Followed> followed, NodeId follower, KnownFollowers known, CancellationToken cancellationToken)
    {
        do
        {
            LogPlace[] places = Messages.ToPlaces(followed.Current.Places);
            replica.Copies?.Reach(follower, places);
            known.Keep(follower, places);
        }
        while (await followed.MoveNext(cancellationToken).ConfigureAwait(false));
    }

    private NodeId NodeOf(ServerCallContext context) => identity.Recognise(context.GetHttpContext().Connection.ClientCertificate!)!.Value;

    private static async Task TryAsync(Func<Task> answer)
    {
        try
        {
            await answer().ConfigureAwait(false);
        }
        catch (LogGoneException gone)
        {
            throw new RpcException(new Status(StatusCode.OutOfRange, gone.Message));
        }
        catch (ArgumentException wrong)
        {
            throw new RpcException(new Status(StatusCode.OutOfRange, wrong.Message)); // places in the log of another number of shards
        }
        catch (UnavailableException reason)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, reason.Message));
        }
    }
}
