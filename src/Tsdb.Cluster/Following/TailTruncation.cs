using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Reading;
using Tsdb.Storage;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Switches a member to the WAL of a new primary: finds where their histories diverge, and truncates the local tail from there (KIP-101). Single use.
/// </summary>
/// <remarks>
/// The tail is already applied and may be flushed, so it is undone by content: everything it touched is refetched from the primary. Replaying the primary's WAL
/// from the common position then converges on the primary's state.
/// </remarks>
/// <param name="storage">This node's data.</param>
/// <param name="roles">Its role.</param>
/// <param name="primary">The channel to the primary.</param>
/// <param name="merge">Sends the primary a tail that must not be truncated.</param>
/// <param name="log">The server log.</param>
internal sealed partial class TailTruncation(StorageEngine storage, RoleStore roles, CallInvoker primary, TailReturn merge, ILogger log)
{
    private const long MaxSamples = 50_000_000; // above this, a full resync is faster

    private readonly Protocol.Following.FollowingClient _primary = new(primary);

    /// <summary>True if this node may hold acknowledged writes that the primary lacks.</summary>
    public bool HasAcknowledgedTail { get; private set; }

    /// <summary>Truncates the tail.</summary>
    /// <returns>The resume position in the primary's WAL, and this node's history without the tail.</returns>
    /// <exception cref="WalGoneException">A full resync is needed.</exception>
    /// <exception cref="RpcException">The primary is unreachable.</exception>
    public async Task<(WalPosition[] From, IReadOnlyList<WalMapping> Trail)> RunAsync(CancellationToken cancellationToken)
    {
        NodeRole role = roles.Value;
        foreach (WalMapping term in WalMapping.LastOfEachTerm(role.Trail))
        {
            var request = new FindPlaceRequest { Source = term.Source, Places = { term.Theirs.Select(Messages.ToMessage) } };
            FindPlaceReply reply = await _primary.FindPlaceAsync(request, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (Messages.ToPositions(reply.Had) is not { Length: > 0 } had)
            {
                HasAcknowledgedTail |= term.Committed is not null;
                continue;
            }

            HasAcknowledgedTail |= term.Committed is { } committed && WalMapping.IsBeyond(committed, had);
            if (WalMapping.FindBefore(role.Trail, term.Source, had) is not { Own.Count: > 0 } common)
            {
                throw new WalGoneException("the WALs diverge before the oldest retained position");
            }

            if (HasAcknowledgedTail)
            {
                LogAcknowledgedTail(log);
                await merge.ReturnAsync(common.Own, cancellationToken).ConfigureAwait(false);
                throw new WalGoneException("the merge of acknowledged writes omits overwrites and deletions, so this node keeps its old data");
            }

            if (reply.From.Count == 0)
            {
                throw new WalGoneException("this node is too far behind");
            }

            await TruncateAsync(common.Own, cancellationToken).ConfigureAwait(false);
            return (Messages.ToPositions(reply.From), WalMapping.Truncate(role.Trail, common));
        }

        throw new WalGoneException("this node and the primary have no term in common");
    }

    private async Task TruncateAsync(IReadOnlyList<WalPosition> from, CancellationToken cancellationToken)
    {
        await storage.SyncAsync(cancellationToken).ConfigureAwait(false);
        var tail = WalFootprint.Read(storage.Log, from);
        if (tail.HasDeletions && storage.Stored.Series.Rollups is not null)
        {
            throw new WalGoneException("an unacknowledged deletion may have removed rollups");
        }

        await StateTail.RestoreAsync(storage.Stored.State, tail.State, _primary, cancellationToken).ConfigureAwait(false);
        foreach (SeriesSelection selection in tail.Selections)
        {
            await RestoreAsync(selection, cancellationToken).ConfigureAwait(false);
        }

        await storage.SyncAsync(cancellationToken).ConfigureAwait(false);
    }

    // Clients usually retry their writes at the new primary, which then has every sample of the tail, so nothing needs to be deleted.
    private async Task RestoreAsync(SeriesSelection selection, CancellationToken cancellationToken)
    {
        long fetched = await FetchAsync(selection, cancellationToken).ConfigureAwait(false);
        long surplus = SeriesPages.Count(storage.Stored.Series.Retained, selection, cancellationToken) - fetched;
        if (surplus > 0)
        {
            roles.Change(role => role with { IsTruncating = true });
            await storage.DeleteLocalAsync([selection.Matchers], selection.Range, selection.Shards, cancellationToken).ConfigureAwait(false);
            await FetchAsync(selection, cancellationToken).ConfigureAwait(false);
            LogTruncated(log, surplus, selection.Range);
        }
    }

    private async Task<long> FetchAsync(SeriesSelection selection, CancellationToken cancellationToken)
    {
        using AsyncServerStreamingCall<SeriesPage> call = _primary.Read(Messages.ToMessage(selection), cancellationToken: cancellationToken);
        long count = 0;
        while (await call.ResponseStream.MoveNext(cancellationToken).ConfigureAwait(false))
        {
            count += SeriesPages.Append(call.ResponseStream.Current, storage.UnreplicatedAppender);
            if (count > MaxSamples)
            {
                throw new WalGoneException($"its divergent tail covers more than {MaxSamples} samples");
            }
        }

        return count;
    }

    [LoggerMessage(21, LogLevel.Warning, "Truncated the divergent WAL tail: removed {Samples} unacknowledged samples from {Range}")]
    private static partial void LogTruncated(ILogger logger, long samples, Model.Time.TimeRange range);

    [LoggerMessage(22, LogLevel.Error, "The primary lacks acknowledged writes that this node holds; sending them to it")]
    private static partial void LogAcknowledgedTail(ILogger logger);
}
