using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Merges the WAL tail that only this node has into a new primary. A standby's primary acknowledges writes alone, so its tail must be kept. Used once.
/// </summary>
/// <param name="own">This server's log.</param>
/// <param name="id">Its id.</param>
/// <param name="role">What it has.</param>
/// <param name="followed">The address of the other one, for messages.</param>
/// <param name="node">Calls it.</param>
/// <param name="log">Told what was given back.</param>
internal sealed partial class TailReturn(LogSource own, string id, NodeRole role, Uri followed, CallInvoker node, ILogger log)
{
    private readonly Protocol.Following.FollowingClient _node = new(node);

    /// <summary>True when the other server has got all that only this one had.</summary>
    public bool IsReturned { get; private set; }

    /// <summary>Goes over.</summary>
    /// <returns>Where to go on in the log of the other server; null when its data have to be copied.</returns>
    /// <exception cref="RpcException">It does not answer.</exception>
    public async Task<IReadOnlyList<LogPlace>?> RunAsync(CancellationToken cancellationToken)
    {
        bool isOwn = role.Source == id;
        FindPlaceReply reply = await _node.FindPlaceAsync(
            new FindPlaceRequest { Source = role.Source, Places = { (isOwn ? own.Ends : role.Places).Select(Messages.ToMessage) } },
            cancellationToken: cancellationToken).ConfigureAwait(false);
        LogPlace[] had = Messages.ToPlaces(reply.Had);
        if ((isOwn ? had : TrailMark.FindBefore(role.Trail, role.Source!, had)?.Own) is not { Count: > 0 } from)
        {
            return null;
        }

        try
        {
            bool isEqual = await ReturnAsync(from, cancellationToken).ConfigureAwait(false);
            IsReturned = true;
            return !isEqual || reply.From.Count == 0 ? null : Messages.ToPlaces(reply.From);
        }
        catch (LogGoneException)
        {
            return null; // what only this server had cannot be told from the rest
        }
    }

    /// <summary>Sends this node's WAL from some positions on.</summary>
    /// <returns>False if the tail has a deletion on which the two nodes still differ.</returns>
    /// <exception cref="LogGoneException">The WAL does not reach back that far.</exception>
    public async Task<bool> ReturnAsync(IReadOnlyList<LogPlace> from, CancellationToken cancellationToken)
    {
        int deletions = 0;
        using LogFeed feed = own.Read(from);
        using AsyncClientStreamingCall<ReturnPart, ReturnReply> call = _node.Return(cancellationToken: cancellationToken);
        while (feed.TryRead() is { } part)
        {
            var message = new ReturnPart { Shards = (uint)from.Count, Records = { Messages.ToStep(part).Records } };
            if (part.Deletion is { } deletion)
            {
                deletions++;
                message.Deletion = Messages.ToMessage(deletion);
                LogDeletion(log, $"{{{string.Join(", ", deletion.Matchers)}}}", followed.Authority);
            }

            await call.RequestStream.WriteAsync(message, cancellationToken).ConfigureAwait(false);
        }

        await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        ReturnReply reply = await call.ConfigureAwait(false);
        if (reply.Samples > 0)
        {
            LogReturned(log, reply.Samples, followed.Authority);
        }

        return reply.Deletions == deletions;
    }

    [LoggerMessage(11, LogLevel.Warning, "{Samples} samples that only this server had are written to {Address} now")]
    private static partial void LogReturned(ILogger logger, long samples, string address);

    [LoggerMessage(12, LogLevel.Warning, "This server had deleted samples of {Selector} when {Address} took its place: delete them there, too")]
    private static partial void LogDeletion(ILogger logger, string selector, string address);
}
