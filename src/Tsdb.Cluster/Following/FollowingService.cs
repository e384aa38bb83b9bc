using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Upgrade;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;
using Tsdb.Storage.Tenants;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Serves this node's replicas and standbys. Safe for concurrent use.</summary>
/// <param name="replica">This node's data and role.</param>
/// <param name="tails">Merges the tails of standbys.</param>
/// <param name="identity">Identifies callers by their certificates.</param>
/// <param name="peers">Knows the releases of callers.</param>
/// <param name="files">The file system.</param>
/// <param name="time">The clock.</param>
internal sealed class FollowingService(Replica replica, TailReceiver tails, NodeIdentity identity, PeerMonitor peers, IFileSystem files, TimeProvider time)
    : Protocol.Following.FollowingBase
{
    /// <summary>Holds the temporary files of WAL tails.</summary>
    public required string DataDirectory { private get; init; }

    /// <inheritdoc/>
    public override Task<RoleReply> ShowRole(ShowRoleRequest request, ServerCallContext context)
    {
        NodeRole role = replica.Role;
        return Task.FromResult(new RoleReply
        {
            Term = role.Term,
            TakesWrites = replica.IsPrimary,
            Follows = role.Follows ?? "",
            Log = role.OwnWalId(identity.Id),
            DataLoss = replica.IsMember ? "" : role.DataLoss ?? "",
            HasDroppedTerms = WalMapping.IsFull(role.Trail),
            StoredBytes = request.WantsSize && replica.Wal is not null ? replica.Source.Database.Storage.Inspection.LocalBlockBytes : 0,
        });
    }

    /// <inheritdoc/>
    public override Task<FindPlaceReply> FindPlace(FindPlaceRequest request, ServerCallContext context)
    {
        ReplicationSource source = RequirePrimary();
        NodeRole role = replica.Role;
        IReadOnlyList<WalMapping> history = [.. role.Trail, role.EndTerm(identity.Id, source.Wal.Ends).Trail[^1]]; // includes the current term
        IReadOnlyList<WalPosition> from = WalMapping.FindBefore(history, request.Source, Messages.ToPositions(request.Places))?.Own ?? [];
        return Task.FromResult(new FindPlaceReply
        {
            From = { (role.IsForced && source.Wal.Lacks(from) ? [] : from).Select(Messages.ToMessage) }, // an accepted loss needs a full resync
            Had = { (WalMapping.FindLast(history, request.Source)?.Theirs ?? []).Select(Messages.ToMessage) },
        });
    }

    /// <inheritdoc/>
    public override Task Copy(CopyRequest request, IServerStreamWriter<CopyPart> responseStream, ServerCallContext context) => MapErrorsAsync(async () =>
    {
        ReplicationSource source = RequirePrimary();
        NodeId replicaId = NodeOf(context);
        RejectOldCaller(context);
        if (source.Wal.SnapshotVersion > (ManifestVersion)request.NewestManifest)
        {
            throw new ClusterException($"The node {replicaId} needs a full resync, but its release cannot read the primary's files. Upgrade that node.");
        }

        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, source.InSync?.Ended ?? default);
        var last = new CopyPart { Log = replica.Role.OwnWalId(identity.Id) };
        StateLineage.Ensure(source.Database.Storage.Stored.State);

        // The snapshot must not spread undetected corruption: flush, so that it does not depend on the WAL, and verify the blocks.
        await source.Database.Storage.FlushAsync(ended.Token).ConfigureAwait(false);
        last.IsCorrupt = await replica.ScrubAsync(ended.Token).ConfigureAwait(false) || replica.Role.IsForced;
        source.Retention.Retain(replicaId, places: null);
        var sender = new SnapshotSender(source.Database, files, responseStream, time) { Progress = () => source.Retention.Touch(replicaId) };
        await sender.RunAsync(last, ended.Token).ConfigureAwait(false);
    });

    /// <inheritdoc/>
    public override async Task Read(Deletion request, IServerStreamWriter<SeriesPage> responseStream, ServerCallContext context)
    {
        ReplicationSource source = RequirePrimary();
        StorageEngine storage = source.Database.Storage;
        foreach (SeriesPage page in SeriesPages.Read(storage.Stored.Series.Retained, Messages.ToSelection(request), context.CancellationToken))
        {
            await responseStream.WriteAsync(page, context.CancellationToken).ConfigureAwait(false);
        }

        await EndReadAsync(source, context.CancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override Task ReadState(StateRequest request, IServerStreamWriter<StateBatch> responseStream, ServerCallContext context) =>
        MapErrorsAsync(async () =>
        {
            ReplicationSource source = RequirePrimary();
            StateLog state = source.Database.Storage.Stored.State;
            if (request.HasUnlessLineage && request.UnlessLineage.Span.SequenceEqual(StateLineage.Ensure(state)))
            {
                return;
            }

            foreach (byte[] batch in StateCodec.Encode(request.HasKeys
                ? StateCodec.Decode(request.Keys.Span).Select(key => key with { Value = state.Find(key.Kind, key.Tenant, key.Key) })
                : state.List()))
            {
                await responseStream.WriteAsync(new() { Records = UnsafeByteOperations.UnsafeWrap(batch) }, context.CancellationToken).ConfigureAwait(false);
            }

            await EndReadAsync(source, context.CancellationToken).ConfigureAwait(false);
        });

    /// <inheritdoc/>
    public override Task Follow(IAsyncStreamReader<Followed> requestStream, IServerStreamWriter<Step> responseStream, ServerCallContext context) =>
        MapErrorsAsync(() => SendAsync(requestStream, responseStream, context));

    /// <inheritdoc/>
    public override async Task<ReturnReply> Return(IAsyncStreamReader<ReturnPart> requestStream, ServerCallContext context)
    {
        var reply = new ReturnReply();
        await MapErrorsAsync(async () =>
        {
            RequirePrimary();
            using var tail = new TailSpool<ReturnPart>(ReturnPart.Parser, files, DataDirectory);
            await tail.ReceiveAsync(requestStream, context.CancellationToken).ConfigureAwait(false);
            IEnumerable<StateRecord> state = tail.Read().Any() ? await ApplyAsync(tail.Read(), reply, context).ConfigureAwait(false) : [];
            (StoredData stored, ShardSet shards) = (RequirePrimary().Database.Storage.Stored, replica.ReturnableShards() ?? ShardSet.All);
            StateTail.Merge(stored, state.Where(record => record.IsIn(shards)), own: null);
            await stored.State.SyncAsync(context.CancellationToken).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return reply;
    }

    /// <inheritdoc/>
    public override async Task<MergeReply> Merge(IAsyncStreamReader<MergePart> requestStream, ServerCallContext context)
    {
        MergeReply? reply = null;
        await MapErrorsAsync(async () =>
        {
            RequirePairPrimary();
            using var tail = new TailSpool<MergePart>(MergePart.Parser, files, DataDirectory);
            await tail.ReceiveAsync(requestStream, context.CancellationToken).ConfigureAwait(false);
            reply = await tails.RunAsync(RequirePairPrimary(), tail.Read(), context.CancellationToken).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return reply!;
    }

    /// <inheritdoc/>
    public override Task<LossReply> ReportLoss(LossReport request, ServerCallContext context)
    {
        RequirePairPrimary();
        replica.ReportDataLoss(request.Reason);
        return Task.FromResult(new LossReply());
    }

    // Merges the samples of a returned tail, and returns its state records.
    private async Task<IEnumerable<StateRecord>> ApplyAsync(IEnumerable<ReturnPart> tail, ReturnReply reply, ServerCallContext context)
    {
        RejectOldCaller(context);
        if (!replica.IsMember)
        {
            throw new ClusterException("Only a member of a cluster returns a WAL tail; a standby merges it.");
        }

        StorageEngine storage = RequirePrimary().Database.Storage;
        var returned = new ReturnedSamples(storage.Stored.Appender, storage.Stored.Series.Retained, () => storage.Log.Deletions, (int)tail.First().Shards)
        {
            Shards = replica.ReturnableShards,
        };
        foreach (ReturnPart part in tail)
        {
            foreach (Records records in part.Records)
            {
                returned.Preview((int)records.Shard, records.Bytes.Span);
            }
        }

        for (bool isFirstPass = true; !returned.IsComplete; isFirstPass = false)
        {
            foreach (ReturnPart part in tail)
            {
                RequirePrimary();
                if (isFirstPass && part.Deletion is { } deletion && await storage.TryRewriteAsync(
                    Messages.ToMatchers(deletion), Messages.ToRange(deletion), context.CancellationToken).ConfigureAwait(false))
                {
                    reply.Deletions++;
                }

                foreach (Records records in part.Records)
                {
                    await returned.ApplyAsync((int)records.Shard, records.Bytes.Memory, context.CancellationToken).ConfigureAwait(false);
                }
            }

            RequirePrimary();
            await returned.FinishPassAsync(context.CancellationToken).ConfigureAwait(false);
        }

        reply.Samples = returned.Count;
        return returned.State;
    }

    // A standby does not register, so only its probes name its release.
    private void RejectOldCaller(ServerCallContext context)
    {
        if (peers.FindRejection(NodeOf(context)) is { } rejection)
        {
            throw new ClusterException(rejection);
        }
    }

    private async Task SendAsync(IAsyncStreamReader<Followed> requestStream, IServerStreamWriter<Step> responseStream, ServerCallContext context)
    {
        await requestStream.MoveNext(context.CancellationToken).ConfigureAwait(false);
        Followed first = requestStream.Current;
        NodeId replicaId = NodeOf(context);
        RejectOldCaller(context);
        ReplicationSource source = replica.Source;
        NodeRole role = replica.Role;
        if (first.Log != role.OwnWalId(identity.Id) || (replica.IsMember ? source.InSync is null : role.DataLoss is not null))
        {
            throw new RpcException(new Status(StatusCode.Aborted, "The requested term has ended."));
        }

        // A restart starts a new term, so this node is a virtual machine that was reverted while running.
        if (source.Wal.Lacks(Messages.ToPositions(first.Places)))
        {
            replica.ReportDataLoss($"the replica {first.Address} holds more of this node's WAL than this node");
            throw NotPrimary();
        }

        replica.AddStandby(first.Address);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, source.InSync?.Ended ?? default);
        Task listening = ReadAcknowledgmentsAsync(requestStream, replicaId, source, ended.Token);
        try
        {
            var sender = new WalSender(
                source.Database, responseStream, role.Term, () => source.InSync?.IsAwaited(replicaId) ?? false, () => source.InSync?.Committed, time);
            await sender.RunAsync(Messages.ToPositions(first.Places), ended.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!context.CancellationToken.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Aborted, "The requested term has ended."));
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await listening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Reads the replica's acknowledgments: the WAL positions that it has applied durably.
    private static async Task ReadAcknowledgmentsAsync(
        IAsyncStreamReader<Followed> followed, NodeId replicaId, ReplicationSource source, CancellationToken cancellationToken)
    {
        do
        {
            WalPosition[] places = Messages.ToPositions(followed.Current.Places);
            source.Retention.Retain(replicaId, places); // first: after the acknowledgment, a new primary may release its earlier WAL
            source.InSync?.Acknowledge(replicaId, followed.Current.IsCatchingUp ? null : places);
        }
        while (await followed.MoveNext(cancellationToken).ConfigureAwait(false));
    }

    // The WAL that the caller replays next must cover what it has read.
    private async Task EndReadAsync(ReplicationSource source, CancellationToken cancellationToken)
    {
        await source.Database.Storage.SyncAsync(cancellationToken).ConfigureAwait(false);
        if (replica.InSync != source.InSync)
        {
            throw NotPrimary();
        }
    }

    // A standby may also be the source of another standby.
    private ReplicationSource RequirePrimary() =>
        replica.Source is var source && replica.Role.DataLoss is null && (!replica.IsMember || source.InSync is not null)
        ? source
        : throw NotPrimary();

    private StorageEngine RequirePairPrimary() => replica is { IsMember: false, IsPrimary: true } ? replica.Source.Database.Storage : throw NotPrimary();

    private static UnavailableException NotPrimary() => new("This node is not serving as the primary.", TimeSpan.FromSeconds(1));

    private NodeId NodeOf(ServerCallContext context) => identity.Authenticate(context.GetHttpContext().Connection.ClientCertificate!)!.Value;

    private static async Task MapErrorsAsync(Func<Task> handler)
    {
        try
        {
            await handler().ConfigureAwait(false);
        }
        catch (WalGoneException gone)
        {
            throw new RpcException(new Status(StatusCode.OutOfRange, gone.Message));
        }
        catch (ArgumentException invalid)
        {
            throw new RpcException(new Status(StatusCode.OutOfRange, invalid.Message)); // positions in a WAL with another shard count
        }
        catch (Exception reason) when (reason is UnavailableException or OperationCanceledException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, reason.Message));
        }
    }
}
