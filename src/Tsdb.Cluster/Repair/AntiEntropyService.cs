using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Repair;

/// <summary>Serves the anti-entropy calls of other nodes. Safe for concurrent use.</summary>
/// <param name="lease">This node's database.</param>
/// <param name="currentWal">Returns the id of the WAL with which this node has caught up; null while it may lack acknowledged writes.</param>
/// <param name="waitUntilReplicated">Completes when everything on this node's disk is replicated.</param>
/// <param name="requestResync">Requests a full resync of this node.</param>
internal sealed class AntiEntropyService(
    StorageLease lease, Func<string?> currentWal, Func<CancellationToken, Task> waitUntilReplicated, Action<string> requestResync)
    : AntiEntropy.AntiEntropyBase, IVerifiedNode
{
    /// <inheritdoc/>
    public override Task Extract(ExtractRequest request, IServerStreamWriter<ExtractPart> responseStream, ServerCallContext context) => ServeAsync(
        async (storage, cancellationToken) =>
        {
            string wal = currentWal() ?? throw Stale();
            using StagedBlock extract = await storage.Repair.Extractor.ExtractAsync(SliceOf(request), cancellationToken).ConfigureAwait(false);

            // A write that is not replicated yet may be truncated after a failover, and must not survive in the caller's block.
            await waitUntilReplicated(cancellationToken).ConfigureAwait(false);
            if (currentWal() != wal)
            {
                throw Stale();
            }

            foreach (BlockFilePart part in extract.ReadParts())
            {
                var message = new ExtractPart { Name = part.Name, Content = UnsafeByteOperations.UnsafeWrap(part.Content) };
                await responseStream.WriteAsync(message, cancellationToken).ConfigureAwait(false);
            }

            await responseStream.WriteAsync(new ExtractPart { IsLast = true }, cancellationToken).ConfigureAwait(false);
        },
        context.CancellationToken);

    /// <inheritdoc/>
    public override async Task<ScrubReply> Scrub(ScrubRequest request, ServerCallContext context)
    {
        await ServeAsync((storage, stop) => RequireIntactAsync(storage.Repair.Detector, stop), context.CancellationToken).ConfigureAwait(false);
        return new ScrubReply();
    }

    /// <inheritdoc/>
    public override Task<DigestReply> Digest(DigestRequest request, ServerCallContext context) => DigestAsync(request, context.CancellationToken);

    /// <inheritdoc/>
    public override async Task<ResyncReply> Resync(ResyncRequest request, ServerCallContext context)
    {
        await ResyncAsync(request.Reason, context.CancellationToken).ConfigureAwait(false);
        return new ResyncReply();
    }

    /// <inheritdoc/>
    public async Task<DigestReply> DigestAsync(DigestRequest request, CancellationToken cancellationToken)
    {
        var range = new TimeRange(request.MinTimeNs, request.MaxTimeNs);
        ContentDigest? digest = null;
        await ServeAsync(
            async (storage, stop) =>
            {
                if (request.Scrub)
                {
                    await RequireIntactAsync(storage.Repair.Detector, stop).ConfigureAwait(false);

                    // The digests of tiered blocks are stored locally, and do not show that this node can read them.
                    await (storage.Tiering?.RequireReadableAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
                }

                digest = await DedicatedThread.RunAsync(() => storage.Repair.Digester.Digest(range, stop)).ConfigureAwait(false);
                digest.State = storage.Stored.State.Hashes();
                await waitUntilReplicated(stop).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
        return DigestMessages.ToMessage(digest!);
    }

    /// <inheritdoc/>
    public Task ResyncAsync(string reason, CancellationToken cancellationToken)
    {
        requestResync(reason);
        return Task.CompletedTask;
    }

    private static async Task RequireIntactAsync(CorruptionDetector detector, CancellationToken cancellationToken)
    {
        if (detector.FindKnown().Count == 0)
        {
            await detector.ScrubAsync(cancellationToken).ConfigureAwait(false);
        }

        if (detector.FindKnown() is [var block, ..])
        {
            throw new RpcException(new Status(StatusCode.DataLoss, block.Description));
        }
    }

    // The shard map may still list a wiped or reverted node as in sync, and the caller would take its short extract for complete.
    private static RpcException Stale() => new(new Status(StatusCode.Unavailable, "This node has not caught up with the primary."));

    private static DataSlice SliceOf(ExtractRequest request) => request.Shards.Length == ShardSet.BitmapBytes && request.MinTimeNs <= request.MaxTimeNs
        ? new DataSlice(new TimeRange(request.MinTimeNs, request.MaxTimeNs), ShardSet.FromBitmap(request.Shards.Span))
        : throw new RpcException(new Status(StatusCode.InvalidArgument, $"Expected a time range and a shard bitmap of {ShardSet.BitmapBytes} bytes."));

    private async Task ServeAsync(Func<StorageEngine, CancellationToken, Task> call, CancellationToken cancellationToken)
    {
        try
        {
            await lease.RunAsync(call, cancellationToken).ConfigureAwait(false);
        }
        catch (CorruptionException corruption)
        {
            throw new RpcException(new Status(StatusCode.DataLoss, corruption.Message));
        }
        catch (Exception failure) when (failure is IOException or UnavailableException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, failure.Message));
        }
    }
}
