using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Asynchronous replication with manual failover: the role of a standby, or of its primary. Safe for concurrent use.
/// </summary>
internal sealed partial class Standby : IClusterRole
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly ClusterNode _node;
    private readonly string _dataDirectory;
    private readonly Uri? _follow;
    private readonly Replica _replica;
    private readonly DiskReserve _reserve;
    private readonly RoleClient _roleClient;
    private readonly IFileSystem _files;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stopping = new(); // has no timer or wait handle, so needs no disposal
    private Task _watching = Task.CompletedTask;
    private volatile Successor? _foundSuccessor; // takes effect even if the role cannot be written

    /// <summary>Creates the instance; <see cref="PrepareAsync"/> assigns its role.</summary>
    /// <param name="node">This node, which has not started yet.</param>
    /// <param name="dataDirectory">Its data directory.</param>
    /// <param name="follow">The primary; null if this node is the primary.</param>
    /// <param name="files">The file system.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">The server log.</param>
    public Standby(ClusterNode node, string dataDirectory, Uri? follow, IFileSystem files, TimeProvider time, ILoggerFactory logging)
    {
        ArgumentNullException.ThrowIfNull(node);
        _node = node;
        _dataDirectory = dataDirectory;
        _follow = follow;
        _files = files;
        _time = time;
        _log = logging.CreateLogger<Standby>();
        _roleClient = new RoleClient(node.Channels, time);
        _replica = new Replica(node, dataDirectory, files, time, logging) { IsReplaced = () => Successor is not null };
        _reserve = new DiskReserve(dataDirectory, isMember: false, files, time, logging);

        // Replication saves the role every second, and must leave room for restarts and a promotion.
        _replica.Roles.TryMakeRoom = () => !(_replica.IsReplicating && _reserve.IsHalfSpent) && _reserve.TryRelease();
        node.Settings.Pull = ended => node.Local.Follows is { } primary ? PullSettingsAsync(primary, ended) : Task.CompletedTask;
        node.Settings.AreIntact = () => _replica is { Wal: not null, Role.DataLoss: null };
    }

    /// <inheritdoc/>
    public Task WhenRestartNeeded => _replica.WhenOutdated;

    /// <inheritdoc/>
    public Uri? Primary => Rejection is { } rejection ? throw rejection : null;

    /// <inheritdoc/>
    public string? NotReadyReason => StaleReason;

    /// <inheritdoc/>
    public string? StaleReason => (_replica.Roles.Current, Successor?.Address) switch
    {
        ({ Follows: null }, { } successor) => $"{new Uri(successor).Authority} was promoted in place of this server, which no longer receives writes.",
        ({ Follows: null, DataLoss: { } loss }, _) => DescribeLoss(loss),
        ({ Follows: { } primary }, _) when _replica.PrimaryLoss is { } loss =>
            $"The primary {new Uri(primary).Authority} has lost data: {loss}. Promote this standby with tsdb cluster promote.",
        ({ Follows: { } primary }, _) when _replica.Lag is not { } lag || lag > MaxLag =>
            $"This standby is not caught up with its primary {new Uri(primary).Authority}, and may lack recent writes.",
        _ => null,
    };

    /// <summary>This node holds everything that the primary had on disk at this time; null on the primary or if unknown.</summary>
    public DateTimeOffset? CompleteThrough => _replica.CompleteThrough;

    /// <summary>Why this node rejects writes; null if it accepts them.</summary>
    public UnavailableException? Rejection => (_replica.Role, Successor?.Address) switch
    {
        ({ Follows: { } primary }, _) => new UnavailableException(
            $"This server is a standby: send writes to its primary {NameForClients(primary)}. If the primary is lost, run tsdb cluster promote here.",
            RetryAfter),
        (_, { } successor) => new UnavailableException(
            $"This server rejects writes because its standby was promoted: restart it with --follow {new Uri(successor).Authority}.", RetryAfter),
        ({ DataLoss: { } loss }, _) => new UnavailableException(DescribeLoss(loss), RetryAfter),
        _ => null,
    };

    /// <inheritdoc cref="NodeRole.Followers"/>
    internal IReadOnlyList<string> Followers => _replica.Role.Followers;

    // A later term of this node supersedes it.
    private Successor? Successor =>
        _replica.Roles.Current is { Follows: null } role && (_foundSuccessor ?? role.Successor) is { } known && known.Term > role.Term ? known : null;

    /// <inheritdoc/>
    public async Task<bool> PrepareAsync(CancellationToken cancellationToken)
    {
        await _node.Peers.ThrowIfAnyIsTooOldAsync(_follow is null ? [] : [_follow]).ConfigureAwait(false);
        await _replica.PrepareAsync(
            role => _follow is { } followed ? ChooseRoleAsync(role, followed, cancellationToken) : Task.FromResult(role ?? new NodeRole()),
            () => _node.Local.Follows,
            cancellationToken).ConfigureAwait(false);
        await _node.Settings.RefreshAsync(cancellationToken).ConfigureAwait(false);
        await CheckForSuccessorAsync(cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <inheritdoc/>
    public void Start(TimeSeriesDatabase database)
    {
        ArgumentNullException.ThrowIfNull(database);
        _replica.ScrubAsync = async ended =>
        {
            await database.Storage.Repair.Detector.ScrubAsync(ended).ConfigureAwait(false);
            return database.Storage.Repair.Detector.FindKnown().Count > 0 || database.Storage.Log.Recovered.Loss is not null;
        };
        _replica.Start(database);
        if (_replica.Role is { Follows: null, TookOver: not null } role && role.Trail.LastOrDefault(mapping => !mapping.IsOwn) is { Own.Count: > 0 } promotion)
        {
            _replica.RetainHistory(promotion.Own); // the former primary's tail can be merged only against the WAL since then
        }

        _watching = Task.Run(WatchAsync);
        _node.Peers.PrimaryReplied += (_, _) => _node.Settings.StartRefresh(_stopping.Token); // clients keep their tokens after a promotion
    }

    /// <summary>Probes the standbys, and returns the address of one that has not caught up since a time; null if there is none.</summary>
    internal async Task<string?> FindLaggingAsync(DateTimeOffset since)
    {
        foreach (Uri standby in Followers.Select(address => new Uri(address)))
        {
            if ((await _node.Peers.ProbeAsync(standby, PeerMonitor.Timeout).ConfigureAwait(false)).Reply is not { } reply
                || reply.CompleteThroughMs <= since.ToUnixTimeMilliseconds())
            {
                return standby.Authority;
            }
        }

        return null;
    }

    /// <summary>Makes a standby the primary, or makes a primary continue although it has lost data or was replaced.</summary>
    /// <returns>The time range in which writes may be missing.</returns>
    /// <exception cref="ClusterException">This node is the primary already, or the other node accepts writes.</exception>
    public async Task<Promotion> PromoteAsync(CancellationToken cancellationToken)
    {
        if (_replica.Role.Follows is not { } followed)
        {
            await CheckForSuccessorAsync(cancellationToken).ConfigureAwait(false);
            return await (Successor is { } successor ? OverrideAsync(successor, cancellationToken) : AcceptLossAsync()).ConfigureAwait(false);
        }

        if (await _roleClient.GetRoleAsync(followed, cancellationToken).ConfigureAwait(false) is { TakesWrites: true })
        {
            throw new ClusterException($"The primary {new Uri(followed).Authority} still accepts writes. Stop it first: two primaries would diverge.");
        }

        DateTimeOffset? completeThrough = CompleteThrough;
        DateTimeOffset now = _time.GetUtcNow();
        await StartTermAsync(role => new NodeRole { Log = role.Log, Trail = role.Trail, TookOverFrom = followed, TookOver = now, Followers = [followed] })
            .ConfigureAwait(false);
        LogPromoted(_log, followed, completeThrough, now);
        return new Promotion(followed, completeThrough, now);
    }

    /// <summary>Stops replicating in both directions. The database may be closed afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _replica.DisposeAsync().ConfigureAwait(false);
        await _reserve.DisposeAsync().ConfigureAwait(false);
    }

    private static string DescribeLoss(string loss) =>
        $"This primary has lost data, and rejects writes: {loss}. Run tsdb cluster promote on its standby, or here to accept the loss.";

    private string NameForClients(string primary) => _node.Peers.Find(new Uri(primary))?.Last?.ClientAddress is { Length: > 0 } address
        ? address
        : $"(cluster address {new Uri(primary).Authority})";

    // A reverted primary does not know what it lacks until this standby has compared their WALs, and has switched to its current one.
    private async Task PullSettingsAsync(Uri primary, CancellationToken cancellationToken)
    {
        if (await _roleClient.GetRoleAsync(primary.ToString(), cancellationToken).ConfigureAwait(false) is { } other && other.Log == _replica.Role.Source)
        {
            await _node.Settings.PullFromAsync(primary, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<Promotion> OverrideAsync(Successor successor, CancellationToken cancellationToken)
    {
        RoleReply? other = await _roleClient.GetRoleAsync(successor.Address, cancellationToken).ConfigureAwait(false);
        if (other is { TakesWrites: true })
        {
            throw new ClusterException(Rejection!.Message);
        }

        // The term must exceed the successor's, so that it finds itself replaced when it returns.
        ulong term = Math.Max(successor.Term, other?.Term ?? 0);
        await StartTermAsync(role => new NodeRole { Log = NodeId.Create().ToString(), TookOverFrom = successor.Address, Followers = role.Followers }, term)
            .ConfigureAwait(false);
        _replica.RetainHistory(null); // its tail is no longer to be merged
        DateTimeOffset now = _time.GetUtcNow();
        LogPromoted(_log, successor.Address, completeThrough: null, now);
        return new Promotion(successor.Address, CompleteThrough: null, now);
    }

    private async Task<Promotion> AcceptLossAsync()
    {
        if (_replica.Role.DataLoss is not { } loss)
        {
            throw new ClusterException("This server is the primary already.");
        }

        // Without a common history the standby runs a full resync, and keeps its data in cluster/former.
        await StartTermAsync(role => new NodeRole { Log = NodeId.Create().ToString(), TookOverFrom = role.TookOverFrom, Followers = role.Followers })
            .ConfigureAwait(false);
        _replica.RetainHistory(null);
        LogLossAccepted(_log, loss);
        return new Promotion($"{_node.Local.ClusterAddress}", CompleteThrough: null, _time.GetUtcNow());
    }

    private Task StartTermAsync(Func<NodeRole, NodeRole> promote, ulong otherTerm = 0) => _replica.BecomePrimaryAsync(
        role =>
        {
            NodeRole promoted = promote(role) with { Term = Math.Max(role.Term, otherTerm) + 1, DirectoryId = role.DirectoryId, LostFiles = role.LostFiles };
            _replica.Deletions.StartTerm(promoted, _replica.Source.Database.Storage.Log.Ends, isFirst: true);
            _replica.Source.Database.Storage.Compaction.Grace.History.Restart(); // the former primary's retention may have been longer
            _replica.Source.Database.Storage.Compaction.Grace.Save();
            return promoted;
        },
        inSync: null);

    // The stored role takes precedence over --follow: the same command line must restart a server after its promotion.
    private async Task<NodeRole> ChooseRoleAsync(NodeRole? role, Uri followed, CancellationToken cancellationToken)
    {
        if (role is null)
        {
            return !_files.FileExists(Path.Combine(_dataDirectory, "MANIFEST")) ? new NodeRole { Follows = followed.ToString() } : throw new ClusterException(
                $"{_dataDirectory} has data of its own, which a standby of {followed.Authority} cannot keep: use an empty data directory.");
        }

        if (role.Follows is not null)
        {
            return role with { Follows = followed.ToString() };
        }

        // The node that this one replaced may be lost permanently, or may have been promoted again.
        bool mayRemainPrimary = role.TookOverFrom == followed.ToString() && role.Successor is null;
        RoleReply? other = mayRemainPrimary
            ? await _roleClient.GetRoleAsync(followed.ToString(), cancellationToken).ConfigureAwait(false)
            : await WaitForAsync(followed, cancellationToken).ConfigureAwait(false);
        if (other?.Term > role.Term)
        {
            string own = role.OwnWalId(_node.Identity.Id);
            return role with { Term = other.Term, Follows = followed.ToString(), Source = own, KeepsFormer = true, Successor = null };
        }

        if (!mayRemainPrimary)
        {
            throw new ClusterException($"{followed.Authority} was not promoted in place of this server: start this server without --follow.");
        }

        LogFollowIgnored(_log, followed.Authority);
        return role;
    }

    private async Task<RoleReply> WaitForAsync(Uri followed, CancellationToken cancellationToken)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            if (await _roleClient.GetRoleAsync(followed.ToString(), cancellationToken).ConfigureAwait(false) is { } reply)
            {
                return reply;
            }

            if (isFirst)
            {
                LogWaiting(_log, followed.Authority);
            }

            await Task.Delay(RetryDelay, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    // The standby may have been promoted while this primary was unreachable, and clients may still write here.
    private Task WatchAsync() =>
        new BackgroundLoop("successor_watch", RetryAfter, _time).RunAsync(() => CheckForSuccessorAsync(_stopping.Token), _log, _stopping.Token);

    private async Task CheckForSuccessorAsync(CancellationToken cancellationToken)
    {
        if (_replica.Role.Follows is null
            && await _roleClient.FindSuccessorAsync(_replica.Role, cancellationToken).ConfigureAwait(false) is { } found && found != _foundSuccessor)
        {
            _foundSuccessor = found;
            _node.Local.Task = "takes no writes";
            LogReplaced(_log, found.Address);
        }

        if (Successor is { } primary)
        {
            SaveSuccessor();
            await _node.Peers.ProbeAsync(new Uri(primary.Address), PeerMonitor.Timeout).ConfigureAwait(false); // so that the status lists the current primary
        }
    }

    // The successor may be unreachable at the next start.
    private void SaveSuccessor()
    {
        try
        {
            if (_replica.Role.Successor != Successor)
            {
                _replica.Roles.Change(role => role with { Successor = Successor });
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogSuccessorNotSaved(_log, error.Message);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Promoted to primary in place of {Followed}. Its writes between {CompleteThrough:O} and {Now:O} may be missing")]
    private static partial void LogPromoted(ILogger logger, string followed, DateTimeOffset? completeThrough, DateTimeOffset now);

    [LoggerMessage(2, LogLevel.Error, "{Address} was promoted in place of this server, which now rejects writes. Restart it with --follow")]
    private static partial void LogReplaced(ILogger logger, string address);

    [LoggerMessage(3, LogLevel.Warning, "This server was promoted in place of {Address}, and remains the primary: --follow is ignored")]
    private static partial void LogFollowIgnored(ILogger logger, string address);

    [LoggerMessage(4, LogLevel.Warning, "The primary {Address} is unreachable; this server waits for it, and rejects writes")]
    private static partial void LogWaiting(ILogger logger, string address);

    [LoggerMessage(5, LogLevel.Warning, "This server continues as the primary although it has lost data: {Reason}")]
    private static partial void LogLossAccepted(ILogger logger, string reason);

    [LoggerMessage(6, LogLevel.Warning, "Cannot record that this server was replaced; the write will be retried: {Reason}")]
    private static partial void LogSuccessorNotSaved(ILogger logger, string reason);
}
