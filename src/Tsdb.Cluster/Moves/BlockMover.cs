using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Placement;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Tiering;

namespace Tsdb.Cluster.Moves;

/// <summary>Copies the retention grace periods, rollups and references to tiered blocks of a move, before its samples and deletions. Thread-safe.</summary>
/// <remarks>Blocks are not in the WAL, so each member of the destination fetches them from the source, and none may be missing.</remarks>
/// <param name="context">This member.</param>
internal sealed class BlockMover(GroupContext context)
{
    private const string Tiered = "tiered";
    private const string Retention = "retention";

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromDays(7);

    /// <summary>On the destination's primary: gives every member of its group the blocks.</summary>
    /// <exception cref="PlacementException">A member could not get them, and the move must be aborted.</exception>
    public async Task CopyAsync(ShardMove move, CancellationToken cancellationToken)
    {
        if (!await FetchAsync(move.Id, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        // A member that joins later copies the blocks of this node. One that is out of sync may be installing an earlier copy.
        GroupView group = context.Group;
        foreach (Member replica in group.Replicas)
        {
            try
            {
                await context.PushMapAsync(replica, group.Map.Version).ConfigureAwait(false);
                Shards.ShardsClient client = group.IsInSync(replica) ? context.ClientOf(replica) : throw Incomplete($"{replica.Address} is out of sync.");
                DateTime deadline = (context.Time.GetUtcNow() + FetchTimeout).UtcDateTime;
                await client.FetchBlocksAsync(new() { Move = move.Id }, deadline: deadline, cancellationToken: cancellationToken).ConfigureAwait(false);
            }
            catch (RpcException failure)
            {
                throw Incomplete(CallFailure.Describe(replica.Url, failure));
            }
        }

        // Without the older WAL, a replica whose disk is reverted to before the move needs a full resync.
        await context.Storage.RunAsync((storage, stop) => storage.FlushAsync(stop), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>On a member of the destination: attaches the source's blocks, and returns true if there were any.</summary>
    public async Task<bool> FetchAsync(uint id, CancellationToken cancellationToken)
    {
        bool hasAny = false;
        await context.Storage.RunAsync(
            async (storage, stop) =>
            {
                ShardPurge lastPurge = storage.LastPurge; // before the map, which the cleanup of an aborted move follows
                ShardMove move = Require(id);
                Member source = context.Map.ViewOf(move.From).Primary!;
                await context.PushMapAsync(source, context.Map.Version).ConfigureAwait(false);
                var request = new BlocksRequest { Move = id, AcceptsRetention = true };
                using AsyncServerStreamingCall<ExtractPart> call = context.ClientOf(source).ExtractBlocks(request, cancellationToken: stop);
                try
                {
                    var tiered = new List<byte[]>();
                    while (await call.ResponseStream.MoveNext(stop).ConfigureAwait(false))
                    {
                        hasAny = true;
                        if (call.ResponseStream.Current is { Name: Retention, Content: var periods })
                        {
                            await Task.Run(() => storage.Compaction.Grace.History.Import(periods.Span), stop).ConfigureAwait(false);
                            continue;
                        }

                        if (call.ResponseStream.Current.Name == Tiered)
                        {
                            tiered.Add(call.ResponseStream.Current.Content.ToByteArray());
                            continue;
                        }

                        await storage.Repair.Rollups.AttachAsync(ReadBlockAsync(call.ResponseStream, stop), move.Shards.In(context.Map.Rows), lastPurge, stop)
                            .ConfigureAwait(false);
                    }

                    if (tiered.Count > 0)
                    {
                        TierWorker tiering = storage.Tiering ?? throw new PlacementException("This node has no storage tier yet: restart it.");
                        await tiering.Transfer.AttachAsync(tiered, lastPurge, stop).ConfigureAwait(false);
                    }
                }
                catch (RpcException failure)
                {
                    throw new PlacementException(CallFailure.Describe(source.Url, failure));
                }
            },
            cancellationToken).ConfigureAwait(false);
        return hasAny;
    }

    /// <summary>On the source's primary: sends the references, and the rollups within the rate limit.</summary>
    public Task SendAsync(
        BlocksRequest request, MoveSource source, Func<ExtractPart, Task> send, CancellationToken cancellationToken) => context.Storage.RunAsync(
        async (storage, stop) =>
        {
            // A destination that had no data when the retention was shortened has no grace period, and would delete the hidden samples.
            if (request.AcceptsRetention && storage.Compaction.Grace.History.Export() is { } periods)
            {
                await send(new ExtractPart { Name = Retention, Content = ByteString.CopyFrom(periods) }).ConfigureAwait(false);
            }

            foreach (byte[] meta in storage.Tiering is null ? [] : source.ReferencesOf(request.Move))
            {
                context.CountSent("move", meta.Length);
                await send(new ExtractPart { Name = Tiered, Content = ByteString.CopyFrom(meta) }).ConfigureAwait(false);
            }

            ShardSet series = context.Map.SeriesOf(Require(request.Move));
            await foreach (StagedBlock block in storage.Repair.Rollups.ExtractAsync(series, stop).ConfigureAwait(false))
            {
                foreach (BlockFilePart part in block.ReadParts())
                {
                    context.CountSent("move", part.Content.Length);
                    await send(new ExtractPart { Name = part.Name, Content = ByteString.CopyFrom(part.Content.Span) }).ConfigureAwait(false);
                    await Task.Delay(TimeSpan.FromSeconds((double)part.Content.Length / context.MoveBytesPerSecond), context.Time, stop).ConfigureAwait(false);
                }

                await send(new ExtractPart { IsLast = true }).ConfigureAwait(false);
            }
        },
        cancellationToken);

    private static PlacementException Incomplete(string reason) => new($"Every member of the destination needs the rollups and the tiered blocks: {reason}");

    // Starts at the stream's current part.
    private static async IAsyncEnumerable<BlockFilePart> ReadBlockAsync(IAsyncStreamReader<ExtractPart> parts, [EnumeratorCancellation] CancellationToken stop)
    {
        while (!parts.Current.IsLast)
        {
            yield return new BlockFilePart(parts.Current.Name, parts.Current.Content.Memory);
            if (!await parts.MoveNext(stop).ConfigureAwait(false))
            {
                throw new PlacementException("The rollups ended within a block.");
            }
        }
    }

    private ShardMove Require(uint id) =>
        context.Map.FindMove(id) is { Phase: MovePhase.Copying } move ? move : throw new PlacementException("The move was aborted.");
}
