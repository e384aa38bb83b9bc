using Grpc.Core;
using Tsdb.Cluster.Catalogs;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Moves;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Reading;
using Tsdb.Cluster.Routing;

namespace Tsdb.Cluster.Sharding;

/// <summary>Serves the calls of other shard groups. Safe for concurrent use.</summary>
internal sealed class ShardsService(
    GroupContext member, GroupWriter writer, GroupReader reader, MoveSource moves, UsageBoard usage, ShardSnapshots snapshots, CatalogAuthority catalog)
    : Shards.ShardsBase
{
    private static readonly WriteOptions Buffered = new(WriteFlags.BufferHint);

    /// <inheritdoc/>
    public override async Task<ShardWriteReplies> Write(ShardWrites request, ServerCallContext context) => new()
    {
        Replies = { await Task.WhenAll(request.Writes.Select(write => writer.WriteAsync(write, context.CancellationToken))).ConfigureAwait(false) },
    };

    /// <inheritdoc/>
    public override Task Read(ShardRead request, IServerStreamWriter<ShardReadPart> responseStream, ServerCallContext context) => reader.ReadAsync(
        request,
        part =>
        {
            // Unless it is a page, a short part is the last one, and shares a packet with the end of the response.
            int bytes = part.CalculateSize();
            responseStream.WriteOptions = part is { Page: null, IsEnd: false } && bytes < ReadMessages.PartBytes ? Buffered : null;
            member.CountSent("query", bytes);
            return responseStream.WriteAsync(part, context.CancellationToken);
        },
        context.CancellationToken);

    /// <inheritdoc/>
    public override Task Transfer(TransferRequest request, IServerStreamWriter<TransferPart> responseStream, ServerCallContext context) =>
        moves.TransferAsync(request, part => responseStream.WriteAsync(part, context.CancellationToken), context.CancellationToken);

    /// <inheritdoc/>
    public override Task ExtractBlocks(BlocksRequest request, IServerStreamWriter<ExtractPart> responseStream, ServerCallContext context) =>
        new BlockMover(member).SendAsync(request, moves, part => responseStream.WriteAsync(part, context.CancellationToken), context.CancellationToken);

    /// <inheritdoc/>
    public override async Task<BlocksReply> FetchBlocks(BlocksRequest request, ServerCallContext context)
    {
        await new BlockMover(member).FetchAsync(request.Move, context.CancellationToken).ConfigureAwait(false);
        return new BlocksReply();
    }

    /// <inheritdoc/>
    public override Task<UsageReport> ShareUsage(UsageReport request, ServerCallContext context) => Task.FromResult(usage.Exchange(request, member.Map));

    /// <inheritdoc/>
    public override async Task ExchangeCatalog(CatalogRequest request, IServerStreamWriter<CatalogReply> responseStream, ServerCallContext context)
    {
        await foreach (CatalogReply reply in catalog.ExchangeAsync(request, context.CancellationToken).ConfigureAwait(false))
        {
            await responseStream.WriteAsync(reply, context.CancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public override Task<ElectionReply> Elect(ElectionRequest request, ServerCallContext context) =>
        new ElectionRouter(member).ServeAsync(request, context.CancellationToken);

    /// <inheritdoc/>
    public override Task<SnapshotReply> Snapshot(SnapshotRequest request, ServerCallContext context) => snapshots.CreateCurrentAsync(context.CancellationToken);
}
