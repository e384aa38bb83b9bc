using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Reading;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Switches a standby to a new term of its primary. A standby's primary acknowledges writes alone, so a divergent tail is merged into the primary
/// (<see cref="TailReceiver"/>), not truncated. This node has such a tail if it is the former primary, or if the primary has lost data. Single use.
/// </summary>
/// <param name="replica">This node's data.</param>
/// <param name="primary">The primary's address.</param>
/// <param name="invoker">The channel to the primary.</param>
/// <param name="log">The server log.</param>
internal sealed partial class TailMerge(Replica replica, Uri primary, CallInvoker invoker, ILogger log)
{
    private readonly Protocol.Following.FollowingClient _primary = new(invoker);
    private readonly StorageEngine _storage = replica.Source.Database.Storage;
    private readonly NodeRole _role = replica.Role;
    private IReadOnlyList<WalPosition> _tailStart = [];

    /// <summary>True if this node may hold acknowledged writes or deletions that the primary lacks.</summary>
    public bool HasUnmergedTail { get; private set; } = true;

    /// <summary>Merges the tail, if there is one.</summary>
    /// <param name="other">The primary's role.</param>
    /// <param name="cancellationToken">Cancels the merge, which is idempotent.</param>
    /// <returns>The resume position in the primary's WAL; null if the primary has lost data and the operator must choose between the two nodes.</returns>
    /// <exception cref="WalGoneException">A full resync is needed.</exception>
    /// <exception cref="RpcException">The primary is unreachable.</exception>
    public async Task<WalPosition[]?> RunAsync(RoleReply other, CancellationToken cancellationToken)
    {
        (string Source, FindPlaceReply Reply, bool IsAhead)? common = await FindCommonTermAsync(cancellationToken).ConfigureAwait(false);
        MergeReply? merged;
        try
        {
            (string source, FindPlaceReply reply, bool isAhead) = common ?? throw new WalGoneException("the two nodes have no term in common");
            WalPosition[] replicated = Messages.ToPositions(reply.Had);
            _tailStart = WalMapping.FindBefore(_role.Trail, source, replicated)?.Own ?? [];
            merged = _role.DataLoss is { } loss ? throw new WalGoneException($"this node has lost data: {loss}")
                : isAhead ? await MergeAsync(source, cancellationToken).ConfigureAwait(false)
                : null;
        }
        catch (WalGoneException gone) when (IsPrimaryBehind(other, hasCommonTerm: common is not null))
        {
            var report = new LossReport { Reason = $"its standby holds acknowledged writes that it lacks, and cannot return them: {gone.Message}" };
            await _primary.ReportLossAsync(report, cancellationToken: cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (WalGoneException gone)
        {
            LogUnmergedTail(gone.Message);
            throw;
        }

        HasUnmergedTail = merged is { Unapplied.Count: > 0 } or { UndecidedSamples: > 0 };
        if (merged is { Unapplied.Count: > 0 })
        {
            LogToRepeat(merged.Unapplied);
            throw new WalGoneException($"the primary cannot apply this node's deletions: {merged.Reason}");
        }

        if (HasUnmergedTail)
        {
            string reason = $"the primary cannot tell whether {merged!.UndecidedSamples} samples are newer than its own";
            LogUnmerged(log, primary.Authority, reason);
            throw new WalGoneException(reason);
        }

        return Messages.ToPositions(common.Value.Reply.From) is { Length: > 0 } from ? from : throw new WalGoneException("this node is too far behind");
    }

    // This node's intact data may be replaced only after a promotion. A former primary has KeepsFormer set until its tail is merged.
    private bool IsPrimaryBehind(RoleReply other, bool hasCommonTerm) =>
        other.TakesWrites && other.Term <= _role.Term && _role is { KeepsFormer: false, DataLoss: null } && (hasCommonTerm || !other.HasDroppedTerms);

    private async Task<(string Source, FindPlaceReply Reply, bool IsAhead)?> FindCommonTermAsync(CancellationToken cancellationToken)
    {
        // The history has no mapping for the current term until this node has caught up in it.
        foreach ((int age, WalMapping term) in WalMapping.LastOfEachTerm([.. _role.Trail, new WalMapping(_role.Source!, _role.Places, [])]).Index())
        {
            var request = new FindPlaceRequest { Source = term.Source, Places = { term.Theirs.Select(Messages.ToMessage) } };
            FindPlaceReply reply = await _primary.FindPlaceAsync(request, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (reply.Had.Count > 0)
            {
                return (term.Source, reply, age > 0 || IsAhead(term, Messages.ToPositions(reply.Had)));
            }
        }

        return null;
    }

    // If a former primary does not know where its flushed WAL ended, as in data of release 0.3.0, it must assume that the other node lacks records.
    private bool IsAhead(WalMapping term, WalPosition[] replicated) => WalMapping.FindLast(_role.Trail, term.Source) is { IsOwn: true }
        ? !WalMapping.IsReached(term.Theirs, replicated)
        : WalMapping.IsBeyond(term.Theirs, replicated);

    // Returns null if the tail is empty.
    private async Task<MergeReply?> MergeAsync(string source, CancellationToken cancellationToken)
    {
        await _storage.SyncAsync(cancellationToken).ConfigureAwait(false);
        WalFootprint tail = _tailStart.Count == _storage.Log.Ends.Length
            ? WalFootprint.Read(_storage.Log, _tailStart)
            : throw new WalGoneException("the WALs diverge before the oldest retained position");
        if (!tail.Selections.Any() && tail.State.Count == 0)
        {
            return null;
        }

        var first = new MergePart
        {
            Source = source,
            Shards = (uint)_tailStart.Count,
            Deletions = { tail.Deletions.Select(Messages.ToMessage) },
        };
        MergeReply reply;
        try
        {
            reply = await SendAsync(first, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.OutOfRange)
        {
            throw new WalGoneException(failure.Status.Detail);
        }

        // Deletions that matched nothing on the primary are not in its WAL. The writes that followed them are replayed later.
        foreach (Deletion deletion in reply.Later)
        {
            await _storage.DeleteLocalAsync(
                [Messages.ToMatchers(deletion)], Messages.ToRange(deletion), Messages.ToShards(deletion), cancellationToken).ConfigureAwait(false);
        }

        await StateTail.RestoreAsync(_storage.Stored.State, tail.State, _primary, cancellationToken).ConfigureAwait(false);
        await _storage.SyncAsync(cancellationToken).ConfigureAwait(false);
        LogMerged(log, primary.Authority, reply.Samples, first.Deletions.Count - reply.Unapplied.Count);
        return reply;
    }

    private async Task<MergeReply> SendAsync(MergePart first, CancellationToken cancellationToken)
    {
        using WalFeed feed = _storage.Log.Read(_tailStart);
        using AsyncClientStreamingCall<MergePart, MergeReply> call = _primary.Merge(cancellationToken: cancellationToken);
        await call.RequestStream.WriteAsync(first, cancellationToken).ConfigureAwait(false);
        while (feed.TryRead() is { } part)
        {
            var message = new MergePart { Records = { Messages.ToStep(part).Records }, IsDeletion = part.Deletion is not null };
            await call.RequestStream.WriteAsync(message, cancellationToken).ConfigureAwait(false);
        }

        await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        return await call.ConfigureAwait(false);
    }

    private void LogUnmergedTail(string reason)
    {
        LogUnmerged(log, primary.Authority, reason);
        if (_role.KeepsFormer)
        {
            (Deletion[] deletions, bool isComplete) = replica.Deletions.FindSince(_tailStart);
            LogToRepeat(deletions);
            if (!isComplete)
            {
                LogUncertain(log, primary.Authority);
            }
        }
    }

    private void LogToRepeat(IEnumerable<Deletion> deletions)
    {
        // A client's deletion is one for each namespace, and repeating it covers both.
        foreach (Deletion deletion in deletions.Select(InMainNamespace).Distinct())
        {
            string scope = Messages.ToShards(deletion) is { } shards ? $" in shards {shards}" : "";
            LogRepeat(log, primary.Authority, $"{{{string.Join(", ", Messages.ToMatchers(deletion).AsEnumerable())}}}{scope}", Messages.ToRange(deletion));
        }
    }

    private static Deletion InMainNamespace(Deletion deletion) => Messages.ToMessage(
        new SeriesSelection([.. Messages.ToMatchers(deletion).Select(SeriesNamespace.InMain)], Messages.ToRange(deletion))
        {
            Shards = Messages.ToShards(deletion),
        });

    [LoggerMessage(31, LogLevel.Warning, "Merged this node's WAL tail into the primary {Address}: {Samples} samples, {Deletions} deletions")]
    private static partial void LogMerged(ILogger logger, string address, long samples, int deletions);

    [LoggerMessage(32, LogLevel.Error, "Writes that the primary {Address} may lack cannot be merged, and are kept in cluster/former: {Reason}")]
    private static partial void LogUnmerged(ILogger logger, string address, string reason);

    [LoggerMessage(33, LogLevel.Error, "An acknowledged deletion is not applied on the primary {Address}. Repeat it there: {Selector} from {Range}")]
    private static partial void LogRepeat(ILogger logger, string address, string selector, Model.Time.TimeRange range);

    [LoggerMessage(34, LogLevel.Error, "Cannot determine which of this node's deletions the primary {Address} lacks: check the recent deletions there")]
    private static partial void LogUncertain(ILogger logger, string address);
}
