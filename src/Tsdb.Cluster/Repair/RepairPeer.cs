using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Storage.Repair;

namespace Tsdb.Cluster.Repair;

/// <summary>Calls the anti-entropy service of one in-sync node. A call fails if the node leaves the in-sync set before it ends.</summary>
/// <param name="address">The node.</param>
/// <param name="channels">The gRPC channels.</param>
/// <param name="inSyncPeers">Returns the other in-sync data nodes.</param>
/// <param name="time">The clock.</param>
internal sealed class RepairPeer(Uri address, ClusterChannels channels, Func<IReadOnlyList<Uri>> inSyncPeers, TimeProvider time) : IVerifiedNode
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FullScanTimeout = TimeSpan.FromDays(1);

    private AntiEntropy.AntiEntropyClient Client => new(channels.To(address));

    private DateTime FullScanDeadline => (time.GetUtcNow() + FullScanTimeout).UtcDateTime;

    /// <summary>Streams the node's extract of a slice.</summary>
    /// <exception cref="RpcException">The call failed; with <see cref="StatusCode.DataLoss"/> if the slice is corrupt on that node.</exception>
    public async IAsyncEnumerable<BlockFilePart> ExtractAsync(DataSlice slice, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new ExtractRequest
        {
            MinTimeNs = slice.Range.MinTimeNs,
            MaxTimeNs = slice.Range.MaxTimeNs,
            Shards = ByteString.CopyFrom(slice.Shards.Bitmap),
        };
        using AsyncServerStreamingCall<ExtractPart> call = Client.Extract(request, cancellationToken: cancellationToken);
        while (await WhileInSyncAsync(call.ResponseStream.MoveNext(cancellationToken)).ConfigureAwait(false))
        {
            ExtractPart part = call.ResponseStream.Current;
            if (part.IsLast)
            {
                yield break;
            }

            yield return new BlockFilePart(part.Name, part.Content.Memory);
        }

        throw new RpcException(new Status(StatusCode.Unavailable, "The extract ended before it was complete."));
    }

    /// <summary>Completes if all blocks of the node are intact.</summary>
    /// <exception cref="RpcException">The call failed; with <see cref="StatusCode.DataLoss"/> if a block is corrupt.</exception>
    public async Task RequireIntactAsync(CancellationToken cancellationToken)
    {
        using AsyncUnaryCall<ScrubReply> call = Client.ScrubAsync(new ScrubRequest(), deadline: FullScanDeadline, cancellationToken: cancellationToken);
        await WhileInSyncAsync(call.ResponseAsync).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<DigestReply> DigestAsync(DigestRequest request, CancellationToken cancellationToken)
    {
        using AsyncUnaryCall<DigestReply> call = Client.DigestAsync(request, deadline: FullScanDeadline, cancellationToken: cancellationToken);
        return await WhileInSyncAsync(call.ResponseAsync).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task ResyncAsync(string reason, CancellationToken cancellationToken) =>
        await Client.ResyncAsync(new ResyncRequest { Reason = reason }, cancellationToken: cancellationToken).ConfigureAwait(false);

    // The duration grows with the data, so no fixed timeout fits. A node that hangs leaves the in-sync set, and may then be stale anyway.
    private async Task<T> WhileInSyncAsync<T>(Task<T> response)
    {
        do
        {
            await ((Task)response).WaitAsync(CheckInterval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!response.IsFaulted && !inSyncPeers().Contains(address))
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "The node is no longer in sync."));
            }
        }
        while (!response.IsCompleted);
        return await response.ConfigureAwait(false);
    }
}
