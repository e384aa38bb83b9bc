using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Sends the samples of this node's WAL tail to the primary, which undoes the tail's deletions.</summary>
/// <param name="storage">This node's data.</param>
/// <param name="primary">The primary's address, for messages.</param>
/// <param name="invoker">The channel to the primary.</param>
/// <param name="log">The server log.</param>
internal sealed partial class TailReturn(StorageEngine storage, Uri primary, CallInvoker invoker, ILogger log)
{
    private readonly Protocol.Following.FollowingClient _primary = new(invoker);

    /// <summary>Sends this node's WAL from the given positions.</summary>
    /// <exception cref="WalGoneException">The WAL no longer contains those positions.</exception>
    public async Task ReturnAsync(IReadOnlyList<WalPosition> from, CancellationToken cancellationToken)
    {
        using WalFeed feed = storage.Log.Read(from);
        using AsyncClientStreamingCall<ReturnPart, ReturnReply> call = _primary.Return(cancellationToken: cancellationToken);
        while (feed.TryRead() is { } part)
        {
            var message = new ReturnPart { Shards = (uint)from.Count, Records = { Messages.ToStep(part).Records } };
            if (part.Deletion is { } deletion)
            {
                message.Deletion = Messages.ToMessage(deletion.Matchers, deletion.Range); // the primary rewrites all shards
                string scope = deletion.Shards is { } shards ? $" in shards {shards}" : "";
                LogDeletion(log, primary.Authority, $"{{{string.Join(", ", deletion.Matchers.Select(SeriesNamespace.InMain))}}}{scope}");
            }

            await call.RequestStream.WriteAsync(message, cancellationToken).ConfigureAwait(false);
        }

        await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        ReturnReply reply = await call.ConfigureAwait(false);
        if (reply.Samples > 0)
        {
            LogReturned(log, reply.Samples, primary.Authority);
        }
    }

    [LoggerMessage(11, LogLevel.Warning, "Sent {Samples} samples that only this node had to the primary {Address}")]
    private static partial void LogReturned(ILogger logger, long samples, string address);

    [LoggerMessage(12, LogLevel.Warning, "The primary {Address} lacks this node's deletion of {Selector}: repeat it there")]
    private static partial void LogDeletion(ILogger logger, string address, string selector);
}
