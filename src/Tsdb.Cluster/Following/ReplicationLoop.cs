using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Replicates from one address until stopped, across interruptions and new terms of that node. Single use.</summary>
/// <param name="replica">This node's data.</param>
/// <param name="node">This node.</param>
/// <param name="primary">The primary's address.</param>
/// <param name="time">The clock.</param>
/// <param name="logging">The server log.</param>
internal sealed partial class ReplicationLoop(Replica replica, ClusterNode node, Uri primary, TimeProvider time, ILoggerFactory logging)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly ILogger _log = logging.CreateLogger<ReplicationLoop>();
    private readonly RoleClient _roleClient = new(node.Channels, time);
    private readonly ReplicationSource _source = replica.Source;
    private volatile WalFollower? _follower;
    private long? _peerOutOfSyncSince;

    /// <summary>Everything that the primary had on disk at this time is applied; null if unknown.</summary>
    public DateTimeOffset? CompleteThrough => _follower?.Position.CompleteThrough;

    /// <summary>The applied position, which is up to 1 s ahead of the saved one; null unless this node is replicating and consistent.</summary>
    public WalMapping? Applied => _follower is { Position: { IsCatchingUp: false } position } follower ? MappingOf(follower.Source, position) : null;

    private WalSource Wal => _source.Database.Storage.Log;

    public Task RunAsync(CancellationToken cancellationToken) => new BackgroundLoop("replication", TimeSpan.Zero, time, new Backoff(RetryDelay)).RunAsync(
        () => replica.WhenOutdated.IsCompleted ? Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken) : FollowTermAsync(cancellationToken),
        failure => LogInterrupted(_log, primary.Authority, failure.Message), // for example, a full disk
        cancellationToken);

    private async Task FollowTermAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ConnectAsync(cancellationToken).ConfigureAwait(false);
            NodeRole role = replica.Role;
            IReadOnlyList<WalPosition> own = role.Trail is [.., var last] && last.Source == role.Source && last.Theirs.SequenceEqual(role.Places)
                ? last.Own // the WAL may already extend past the saved positions, so its end cannot be used
                : Wal.Ends;
            var from = new AppliedPosition(role.Places, own, role.CompleteThrough, role.Term)
            {
                Committed = WalMapping.FindLast(role.Trail, role.Source!)?.Committed,
                IsCatchingUp = role.IsCatchingUp,
            };
            _follower = new WalFollower(
                _source.Database, node.Channels.To(primary), primary, node.Local, role.Source!, from, Save, time, logging.CreateLogger<WalFollower>())
            {
                CaughtUp = replica.MarkCaughtUp,
            };
            await _follower.RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (WalGoneException gone)
        {
            replica.RequestResync($"cannot resume replication from {primary.Authority}: {gone.Message}");
        }
        finally
        {
            _follower = null;
        }
    }

    // Waits until the primary serves this node's source WAL, or a newer one to which the node can switch.
    private async Task ConnectAsync(CancellationToken cancellationToken)
    {
        for (int attempt = 0; ; attempt++)
        {
            RoleReply? other = await _roleClient.GetRoleAsync(primary.ToString(), cancellationToken).ConfigureAwait(false);
            if (other is not null && await TryConnectAsync(other, cancellationToken).ConfigureAwait(false))
            {
                return;
            }

            if (attempt == RetryDelay / PollInterval)
            {
                LogWaiting(_log, primary.Authority, other is null ? "it is unreachable" : "it is not serving as the primary yet");
            }

            await Task.Delay(attempt < 20 ? PollInterval : RetryDelay / 2, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryConnectAsync(RoleReply other, CancellationToken cancellationToken)
    {
        string? loss = other.DataLoss.Length > 0 ? other.DataLoss : null;
        if (loss is not null && replica.PrimaryLoss is null)
        {
            LogPrimaryLoss(_log, primary.Authority, loss);
        }

        replica.PrimaryLoss = loss;
        bool isIntact = replica.Role.DataLoss is null;
        bool canConnect = replica.IsMember ? other.TakesWrites && isIntact : other.TakesWrites || (other.Follows.Length > 0 && loss is null);
        return canConnect && ((isIntact && other.Log == replica.Role.Source) || await TryChangeSourceAsync(other, cancellationToken).ConfigureAwait(false));
    }

    private async Task<bool> TryChangeSourceAsync(RoleReply other, CancellationToken cancellationToken)
    {
        CallInvoker calls = node.Channels.To(primary);
        var tail = new TailReturn(_source.Database.Storage, primary, calls, _log);
        var truncation = new TailTruncation(_source.Database.Storage, replica.Roles, calls, tail, _log);
        var merge = new TailMerge(replica, primary, calls, _log);
        try
        {
            (WalPosition[]? from, IReadOnlyList<WalMapping> history) = replica.IsMember
                ? await truncation.RunAsync(cancellationToken).ConfigureAwait(false)
                : (await merge.RunAsync(other, cancellationToken).ConfigureAwait(false), replica.Role.Trail);
            if (from is null)
            {
                return false;
            }

            replica.Roles.Change(role => role with
            {
                Source = other.Log,
                Places = from,
                Trail = history,
                IsCatchingUp = true,
                IsTruncating = false,
                KeepsFormer = replica.IsMember && role.KeepsFormer,
            });
            if (replica.IsMember)
            {
                _source.Retention.Clear(); // this node's former replicas also follow the new primary
            }

            return true;
        }
        catch (WalGoneException)
        {
            replica.Roles.Change(role => role with { KeepsFormer = replica.IsMember ? truncation.HasAcknowledgedTail : merge.HasUnmergedTail });
            throw;
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private static WalMapping MappingOf(string source, AppliedPosition place) => new(source, place.Positions, place.Local)
    {
        Term = place.Term,
        Committed = place.Committed is { } committed ? WalMapping.Min(committed, place.Positions) : null,
    };

    // The primary retains its WAL for an out-of-sync node. So does this replica, in case it becomes the primary meanwhile.
    private bool ShouldRetainForPeer()
    {
        _peerOutOfSyncSince = replica.HasOutOfSyncPeer() ? _peerOutOfSyncSince ?? time.GetTimestamp() : null;
        return _peerOutOfSyncSince is { } since && time.GetElapsedTime(since) < Replica.HistoryRetention;
    }

    // Under writes, a mapping is added each second. After a failover, a peer that is in sync usually resumes within the last 4, or else runs a full resync.
    private int CountRetainedMappings()
    {
        if (replica.ShedsHistory)
        {
            return 2;
        }

        // The primary fills the cluster's size limit with blocks. That leaves no room for a history, beyond what the primary itself retains for a peer.
        SpaceBudget space = _source.Database.Storage.Compaction.Decider.Space;
        bool hasRoom = !space.Share.IsLimited || (replica.HasOutOfSyncPeer() && !space.HoldsTooMuchWal);
        return hasRoom ? int.MaxValue : 4;
    }

    private void Save(AppliedPosition place)
    {
        replica.Roles.Change(role => role with
        {
            Places = place.Positions,
            CompleteThrough = place.CompleteThrough,
            Term = Math.Max(role.Term, place.Term),
            Synced = Wal.Ends,
            IsCatchingUp = place.IsCatchingUp,
            Trail = place.IsCatchingUp ? role.Trail : WalMapping.Add(role.Trail, MappingOf(role.Source!, place), ShouldRetainForPeer()),
        });
        if (!place.IsCatchingUp)
        {
            IEnumerable<WalMapping> history = replica.Role.Trail.TakeLast(CountRetainedMappings());
            replica.RetainHistory(history.FirstOrDefault(mapping => mapping.Source == replica.Role.Source && mapping.Own.Count > 0)?.Own);
        }
    }

    [LoggerMessage(2, LogLevel.Information, "Waiting to replicate from {Address}: {Reason}")]
    private static partial void LogWaiting(ILogger logger, string address, string reason);

    [LoggerMessage(4, LogLevel.Error, "The primary {Address} has lost data: {Reason}. This standby keeps its own data; promote it with tsdb cluster promote")]
    private static partial void LogPrimaryLoss(ILogger logger, string address, string reason);

    [LoggerMessage(3, LogLevel.Error, "Replication from {Address} failed and will be retried: {Reason}")]
    private static partial void LogInterrupted(ILogger logger, string address, string reason);
}
