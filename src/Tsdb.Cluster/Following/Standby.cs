using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Protocol;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Two or more servers of which a person says who takes writes: one that is told to follow another does so until it is told to take its place. Safe for
/// concurrent use.
/// </summary>
public sealed partial class Standby : IClusterRole
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryElsewhere = TimeSpan.FromSeconds(5);

    private readonly ClusterNode _node;
    private readonly string _dataDirectory;
    private readonly Uri? _follow;
    private readonly Replica _replica;
    private readonly OtherRoles _others;
    private readonly IFileSystem _files;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stopping = new(); // without timer or handle it needs no disposing
    private Task _watching = Task.CompletedTask;
    private volatile string? _successor;

    /// <summary>Takes part in the cluster from <see cref="PrepareAsync"/> on.</summary>
    /// <param name="node">This node, which has not started yet.</param>
    /// <param name="dataDirectory">Its data folder.</param>
    /// <param name="follow">The node to follow; null for none.</param>
    /// <param name="files">The disk.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">Where it logs.</param>
    public Standby(ClusterNode node, string dataDirectory, Uri? follow, IFileSystem files, TimeProvider time, ILoggerFactory logging)
    {
        ArgumentNullException.ThrowIfNull(node);
        _node = node;
        _dataDirectory = dataDirectory;
        _follow = follow;
        _files = files;
        _time = time;
        _log = logging.CreateLogger<Standby>();
        _others = new OtherRoles(node.Channels, time);
        _replica = new Replica(node, dataDirectory, files, time, logging) { IsReplaced = () => _successor is not null };
        node.Settings.Pull = ended => node.Local.Follows is { } primary ? node.Settings.PullFromAsync(primary, ended) : Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task WhenOutdated => _replica.WhenOutdated;

    /// <inheritdoc/>
    public Uri? Writer => Refusal is { } refusal ? throw refusal : null;

    /// <inheritdoc/>
    public string? Trouble => StaleReason;

    /// <inheritdoc/>
    public string? StaleReason => (_replica.Roles.Current?.Follows, _successor) switch
    {
        (null, { } successor) => $"{new Uri(successor).Authority} was promoted in place of this server, which no longer receives writes.",
        ({ } primary, _) when _replica.Lag is not { } lag || lag > MaxLag =>
            $"This standby is not caught up with its primary {new Uri(primary).Authority}, and may lack recent writes.",
        _ => null,
    };

    /// <inheritdoc/>
    public Task ReplicateAsync(CancellationToken cancellationToken) => Task.CompletedTask; // a standby replicates asynchronously

    /// <summary>Whatever the followed node had on disk at this time is here; null for a node that takes writes, and as long as it is not known.</summary>
    public DateTimeOffset? CompleteThrough => _replica.CompleteThrough;

    /// <summary>Why this node takes no writes; null when it does.</summary>
    public UnavailableException? Refusal => (_replica.Role.Follows, _successor) switch
    {
        ({ } followed, _) => new UnavailableException(
            $"This server follows {followed} and takes no writes: send them there. If that server is dead, tsdb cluster promote lets this one take its place.",
            RetryElsewhere),
        (null, { } successor) => new UnavailableException(
            $"{successor} has taken the place of this server, which takes no writes any more: start it with --follow {new Uri(successor).Authority}.",
            RetryElsewhere),
        _ => null,
    };

    /// <inheritdoc/>
    public async Task<bool> PrepareAsync(CancellationToken cancellationToken)
    {
        await _replica.PrepareAsync(
            role => _follow is { } followed ? DecideAsync(role, followed, cancellationToken) : Task.FromResult(role ?? new NodeRole()),
            () => _node.Local.Follows,
            cancellationToken).ConfigureAwait(false);
        await _node.Settings.RefreshAsync(cancellationToken).ConfigureAwait(false);
        await LookForSuccessorAsync(cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <inheritdoc/>
    public void Begin(TimeSeriesDatabase database)
    {
        ArgumentNullException.ThrowIfNull(database);
        _replica.ScrubAsync = async ended =>
        {
            await database.Storage.Repair.Detector.ScrubAsync(ended).ConfigureAwait(false);
            return database.Storage.Repair.Detector.FindKnown().Count > 0 || database.Storage.Log.Recovered.Loss is not null;
        };
        _replica.Begin(database);
        _watching = Task.Run(WatchAsync);
        _node.Peers.PrimaryReplied += (_, _) => _node.Settings.StartRefresh(_stopping.Token); // clients keep their tokens after a promotion
    }

    /// <summary>Takes the place of the followed node, which has to be dead.</summary>
    /// <returns>What may be missing.</returns>
    /// <exception cref="ClusterException">This node follows nobody, or the followed one answers.</exception>
    public async Task<Promotion> PromoteAsync(CancellationToken cancellationToken)
    {
        if (_replica.Role.Follows is not { } followed)
        {
            throw new ClusterException("This server follows no other one: it takes writes already.");
        }

        if (await _others.AskAsync(followed, cancellationToken).ConfigureAwait(false) is { TakesWrites: true })
        {
            throw new ClusterException($"{new Uri(followed).Authority} answers, and takes writes. Stop it first: two servers would go different ways.");
        }

        DateTimeOffset? completeThrough = CompleteThrough;
        DateTimeOffset now = _time.GetUtcNow();
        await _replica.LeadAsync(
            role => new NodeRole
            {
                Term = role.Term + 1,
                Log = role.Log,
                Trail = role.Trail,
                TookOverFrom = followed,
                TookOver = now,
                Followers = [followed],
            },
            copies: null).ConfigureAwait(false);
        LogPromoted(_log, followed, completeThrough, now);
        return new Promotion(followed, completeThrough, now);
    }

    /// <summary>Stops to follow and to be followed. The database may be closed afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _replica.DisposeAsync().ConfigureAwait(false);
    }

    // What the folder has been until now counts as much as what is asked for: the same command line has to start a server again after it took over.
    private async Task<NodeRole> DecideAsync(NodeRole? role, Uri followed, CancellationToken cancellationToken)
    {
        if (role is null)
        {
            return !_files.FileExists(Path.Combine(_dataDirectory, "MANIFEST")) ? new NodeRole { Follows = followed.ToString() } : throw new ClusterException(
                $"{_dataDirectory} has data of its own, which a server that follows {followed.Authority} cannot keep: give it a new folder.");
        }

        if (role.Follows is not null)
        {
            return role with { Follows = followed.ToString() };
        }

        if (role.TookOverFrom == followed.ToString())
        {
            LogStays(_log, followed.Authority);
            return role;
        }

        return await WaitForAsync(followed, cancellationToken).ConfigureAwait(false) is var other && other.Term > role.Term
            ? role with { Term = other.Term, Follows = followed.ToString(), Source = role.OwnLog(_node.Identity.Id) }
            : throw new ClusterException($"{followed.Authority} has not taken this server's place, whose data are newer: start this one without --follow.");
    }

    private async Task<RoleReply> WaitForAsync(Uri followed, CancellationToken cancellationToken)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            if (await _others.AskAsync(followed.ToString(), cancellationToken).ConfigureAwait(false) is { } reply)
            {
                return reply;
            }

            if (isFirst)
            {
                LogWaits(_log, followed.Authority);
            }

            await Task.Delay(Pause, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    // A server that was away may have been replaced meanwhile, and its clients may not know.
    private async Task WatchAsync()
    {
        while (true)
        {
            await Task.Delay(RetryElsewhere, _time, _stopping.Token).ConfigureAwait(false);
            await LookForSuccessorAsync(_stopping.Token).ConfigureAwait(false);
        }
    }

    private async Task LookForSuccessorAsync(CancellationToken cancellationToken)
    {
        if (_successor is null && _replica.Role.Follows is null
            && await _others.FindSuccessorAsync(_replica.Role, cancellationToken).ConfigureAwait(false) is { } successor)
        {
            _successor = successor;
            _node.Local.Task = "takes no writes";
            LogReplaced(_log, successor);
        }
    }

    [LoggerMessage(1, LogLevel.Warning,
        "This server has taken the place of {Followed} and takes writes. What was written there between {CompleteThrough:O} and {Now:O} may be missing")]
    private static partial void LogPromoted(ILogger logger, string followed, DateTimeOffset? completeThrough, DateTimeOffset now);

    [LoggerMessage(2, LogLevel.Error, "{Address} has taken the place of this server, which takes no writes any more. To let it follow, start it with --follow")]
    private static partial void LogReplaced(ILogger logger, string address);

    [LoggerMessage(3, LogLevel.Warning, "This server took the place of {Address}, and goes on taking writes: --follow is ignored")]
    private static partial void LogStays(ILogger logger, string address);

    [LoggerMessage(4, LogLevel.Warning, "{Address}, which this server is to follow, does not answer; this server waits, and takes no writes")]
    private static partial void LogWaits(ILogger logger, string address);
}
