using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Security;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Runs a node's database as the primary or as a replica; the caller assigns the role. Safe for concurrent use, with one role change at a time.
/// </summary>
internal sealed partial class Replica : IAsyncDisposable
{
    /// <summary>How long the WAL is kept for nodes that may continue from it after a failover.</summary>
    public static readonly TimeSpan HistoryRetention = TimeSpan.FromHours(1);

    private static readonly TimeSpan CleanupInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LimitInterval = TimeSpan.FromSeconds(2);

    private readonly ClusterNode _node;
    private readonly DataDirectory _directory;
    private readonly IFileSystem _files;
    private readonly ReplicaBootstrap _bootstrap;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _logging;
    private readonly ILogger _log;
    private readonly TaskCompletionSource _outdated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _disposing = new(); // has no timer or wait handle, so needs no disposal
    private readonly Task _cleaning;
    private CancellationTokenSource? _stopping; // stops the replication loop
    private Task _following = Task.CompletedTask;
    private volatile ReplicationLoop? _loop;
    private IReadOnlyList<IDisposable> _historyHolds = []; // retains the WAL that other nodes resume from if this one becomes the primary
    private volatile ReplicationSource? _source;
    private long _caughtUpAt;
    private volatile bool _hasCaughtUp;

    /// <summary>Registers the replication service with a node that has not started yet.</summary>
    public Replica(ClusterNode node, string dataDirectory, IFileSystem files, TimeProvider time, ILoggerFactory logging)
    {
        (_node, _directory, _files, _time, _logging) = (node, new DataDirectory(dataDirectory), files, time, logging);
        _log = logging.CreateLogger<Replica>();
        Roles = new RoleStore(new ClusterDirectory(files, dataDirectory), files);
        Roles.Changed += role => node.Local.Follows = role.Follows is { } primary ? new Uri(primary) : null;
        Roles.Changed += _ => PublishRole();
        node.Local.CompleteThrough = () => CompleteThrough;
        _bootstrap = new ReplicaBootstrap(Roles, _directory, node.Channels, files, time, _log);
        _bootstrap.ObstacleChanged += PublishRole;
        Deletions = new DeletionJournal(new ClusterDirectory(files, dataDirectory), files, time);
        var tails = new TailReceiver(Deletions, time, logging.CreateLogger<TailReceiver>());
        node.Listener.Add(new FollowingService(this, tails, node.Identity, node.Peers, files, time) { DataDirectory = dataDirectory });
        _cleaning = Task.WhenAll(
            new BackgroundLoop("replica_cleanup", CleanupInterval, time).RunAsync(BackgroundLoop.Round(CleanUp), _log, _disposing.Token),
            new BackgroundLoop("wal_limit", LimitInterval, time).RunAsync(BackgroundLoop.Round(KeepSizeLimit), _log, _disposing.Token));
    }

    /// <summary>True in a cluster that elects its primary; false for a standby and its primary.</summary>
    public bool IsMember { get; init; }

    /// <summary>Verifies this node's blocks before it sends a snapshot, and returns true if they have corruption that cannot be repaired.</summary>
    /// <exception cref="UnavailableException">A repair is in progress.</exception>
    public Func<CancellationToken, Task<bool>> ScrubAsync { get; set; } = _ => Task.FromResult(false);

    /// <summary>Returns true if another data node is out of sync.</summary>
    public Func<bool> HasOutOfSyncPeer { get; set; } = () => false;

    /// <summary>True while the disk is full and no peer is behind, so that only the newest WAL is retained.</summary>
    public bool ShedsHistory { get; set; }

    /// <summary>Returns the virtual shards for which it accepts the WAL tail of a former primary; null for all.</summary>
    public Func<ShardSet?> ReturnableShards { get; set; } = () => null;

    /// <summary>Completes when the server must restart for a full resync.</summary>
    public Task WhenOutdated => _outdated.Task;

    /// <summary>The durable replication state.</summary>
    public RoleStore Roles { get; }

    /// <summary>The deletions that this node acknowledged as the primary of a standby pair.</summary>
    public DeletionJournal Deletions { get; }

    /// <summary>Why a standby's primary lacks data, as it last reported; null if it does not.</summary>
    public string? PrimaryLoss { get; set; }

    /// <inheritdoc cref="RoleStore.Value"/>
    public NodeRole Role => Roles.Value;

    /// <summary>True while the replication loop runs.</summary>
    public bool IsReplicating => _stopping is not null;

    /// <summary>True during a full resync.</summary>
    public bool IsResyncing => _bootstrap.IsResyncing;

    /// <inheritdoc cref="ReplicaBootstrap.Obstacle"/>
    public string? ResyncObstacle => _bootstrap.Obstacle;

    /// <summary>This node's WAL; null while the database is not open.</summary>
    public WalSource? Wal => _source?.Wal;

    /// <summary>The open database.</summary>
    /// <exception cref="UnavailableException">It is not open.</exception>
    public ReplicationSource Source => _source ?? throw new UnavailableException("The database is not open yet.", TimeSpan.FromSeconds(1));

    /// <summary>The replicas that writes wait for; null unless this node is the primary of a cluster.</summary>
    public InSyncReplicas? InSync => _source?.InSync;

    /// <summary>True if this node is serving as the primary.</summary>
    public bool IsPrimary => IsMember ? InSync is not null : Roles.Current is { Follows: null, DataLoss: null } && !IsReplaced();

    /// <summary>True if this process has been the primary or has caught up with one. Until then its data may have been reverted undetectably.</summary>
    public bool IsVerified => _hasCaughtUp && Roles.Current is { IsCatchingUp: false, DataLoss: null, IsTruncating: false };

    /// <summary>The time since this node was last caught up with its primary; null if it never was.</summary>
    public TimeSpan? Lag => _hasCaughtUp ? _time.GetElapsedTime(Volatile.Read(ref _caughtUpAt)) : null;

    /// <summary>This node holds everything that the primary had on disk at this time; null on the primary or if unknown.</summary>
    public DateTimeOffset? CompleteThrough => Roles.Current is { Follows: not null } role ? _loop?.CompleteThrough ?? role.CompleteThrough : null;

    /// <inheritdoc cref="ReplicationLoop.Applied"/>
    public WalMapping? Applied => _loop?.Applied;

    /// <summary>Returns true if a standby was promoted in place of this node.</summary>
    public Func<bool> IsReplaced { get; set; } = () => false;

    private StorageEngine Storage => Source.Database.Storage;

    /// <inheritdoc cref="ReplicaBootstrap.RunAsync"/>
    public Task PrepareAsync(Func<NodeRole?, Task<NodeRole>> chooseRole, Func<Uri?> findPrimary, CancellationToken cancellationToken) =>
        _bootstrap.RunAsync(chooseRole, findPrimary, cancellationToken);

    /// <summary>Attaches the open database. A standby and its primary resume their stored roles; a member waits to be assigned one.</summary>
    public void Start(TimeSeriesDatabase database)
    {
        database.Storage.Replicas = IsMember || Role.Follows is not null ? new WriteRejecter() : null;
        _node.Local.TierFault = () => database.Storage.Tiering?.Fault;
        var check = new StartupCheck(_files, _directory, _node.Identity.Id, database.Storage.Log);
        Roles.Change(IsMember ? check.Run : check.RunInPair);
        if (!IsMember)
        {
            Deletions.Open(database.Storage);
            if (Role.Follows is null)
            {
                Deletions.StartTerm(Role, database.Storage.Log.Ends, isFirst: false);
            }
        }

        _source = new ReplicationSource(database, new WalRetention(database.Storage.Log, _time));
        if (!IsMember && (Role.KeepsFormer || IsReplaced()))
        {
            RetainHistory([.. database.Storage.Log.Ends.Select(_ => default(WalPosition))]); // until its tail is merged; it takes no writes meanwhile
        }

        if (Role.DataLoss is { } loss)
        {
            LogDataLoss(_log, loss);
        }

        if (!IsMember && Role.Follows is { } primary)
        {
            StartLoop(new Uri(primary));
        }
    }

    /// <summary>Makes a member a replica of the given primary, from any role.</summary>
    public async Task FollowAsync(Uri primary)
    {
        if (Role.Follows != primary.ToString() || _stopping is null)
        {
            await SuspendAsync().ConfigureAwait(false);
            Roles.Change(role => role with { Follows = primary.ToString() });
            StartLoop(primary);
        }
    }

    /// <summary>Makes a member neither primary nor replica, with its final position recorded.</summary>
    /// <exception cref="Exception">A disk operation failed. The node still rejects writes, and the call can be retried.</exception>
    public async Task SuspendAsync()
    {
        StepDown();
        await StopLoopAsync().ConfigureAwait(false);
        if (Role.OwnsSource(_node.Identity.Id))
        {
            while (Storage.Stored.Appender.HasWritesInFlight)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10), _time).ConfigureAwait(false);
            }

            await Storage.SyncAsync(CancellationToken.None).ConfigureAwait(false);
            Roles.Change(role => role.EndTerm(_node.Identity.Id, Storage.Log.Ends) with { Synced = Storage.Log.Ends });
        }
    }

    /// <summary>Stops accepting writes and serving replicas. Performs no disk I/O.</summary>
    public void StepDown()
    {
        if (InSync is { } term)
        {
            Storage.Replicas = new WriteRejecter();
            _source = Source with { InSync = null };
            term.Dispose();
            PublishRole();
        }
    }

    /// <summary>Makes this node the primary.</summary>
    /// <param name="change">Converts the current role to a primary's role.</param>
    /// <param name="inSync">The replicas that writes wait for; null for none.</param>
    public async Task BecomePrimaryAsync(Func<NodeRole, NodeRole> change, InSyncReplicas? inSync)
    {
        await StopLoopAsync().ConfigureAwait(false);
        Roles.Change(change);
        _source = Source with { InSync = inSync };
        Storage.Replicas = inSync;
        MarkCaughtUp();
        PublishRole();
    }

    /// <summary>Waits until the in-sync replicas hold everything that this node has applied.</summary>
    /// <param name="term">The replicas of the term in which it was applied.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">They do not acknowledge it in time, or the term has ended.</exception>
    public Task ReplicateAsync(InSyncReplicas term, CancellationToken cancellationToken) => Storage.ReplicateAsync(term, cancellationToken);

    /// <summary>Records that this node is caught up with the primary.</summary>
    public void MarkCaughtUp()
    {
        Volatile.Write(ref _caughtUpAt, _time.GetTimestamp());
        _hasCaughtUp = true;
    }

    /// <summary>Records that this node lacks data. It stops being the primary, and runs a full resync once another node is.</summary>
    public void ReportDataLoss(string reason)
    {
        if (Role.DataLoss is null)
        {
            LogDataLoss(_log, reason);
            Roles.Change(role => role with { DataLoss = reason });
        }
    }

    /// <summary>Restarts the server for a full resync. The old data is kept until the snapshot is complete.</summary>
    public void RequestResync(string reason)
    {
        LogResync(_log, reason);
        Roles.Change(role => role with { NeedsResync = true });
        _outdated.TrySetResult();
    }

    /// <summary>Stores the address of a standby, so that each start can check whether it was promoted.</summary>
    public void AddStandby(string address)
    {
        const int maxCount = 10; // addresses change and nodes are removed
        if (!IsMember && !Role.Followers.Contains(address))
        {
            Roles.Change(role => role with { Followers = [.. role.Followers.TakeLast(maxCount - 1), address] });
        }
    }

    /// <summary>Retains the local WAL from the given positions; null releases it.</summary>
    public void RetainHistory(IReadOnlyList<WalPosition>? from)
    {
        foreach (IDisposable hold in Interlocked.Exchange(ref _historyHolds, from is null ? [] : Storage.Log.Hold(from)))
        {
            hold.Dispose();
        }
    }

    /// <summary>Frees the WAL that a full disk cannot afford. Call periodically.</summary>
    public Task ShedWalAsync(CancellationToken cancellationToken)
    {
        if (ShedsHistory && InSync is null)
        {
            Source.Retention.Clear(); // of this node's last term
        }
        else if (ShedsHistory && InSync is { HaveResumed: true })
        {
            RetainHistory(null);
        }

        return Storage.ShedWalAsync(cancellationToken);
    }

    /// <summary>Stops replicating in both directions. The database may be closed afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        await _disposing.CancelAsync().ConfigureAwait(false);
        await _cleaning.ConfigureAwait(false);
        if (_source is { } source)
        {
            StepDown();
            await StopLoopAsync().ConfigureAwait(false);
            _source = null;

            // Closing deletes flushed WAL without a hold. A pair keeps its holds, since a merge needs the tail and the writes since the promotion.
            if (IsMember)
            {
                source.Retention.Clear();
                RetainHistory(null);
            }
        }
    }

    private void StartLoop(Uri primary)
    {
        _stopping = new CancellationTokenSource();
        CancellationToken stopping = _stopping.Token;
        ReplicationLoop loop = _loop = new ReplicationLoop(this, _node, primary, _time, _logging);
        _following = Task.Run(() => loop.RunAsync(stopping), CancellationToken.None);
    }

    private async Task StopLoopAsync()
    {
        if (_stopping is { } stopping)
        {
            await stopping.CancelAsync().ConfigureAwait(false);
            await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stopping.Dispose();
            _stopping = null;
        }
    }

    private void PublishRole() => _node.Local.Task = !IsMember && ResyncObstacle is { } obstacle ? $"has a full resync that does not fit: {obstacle}"
        : _node.Local.Follows is { } primary ? $"follows {primary.Authority}"
        : IsPrimary ? "takes writes"
        : "takes no writes";

    // Releases the WAL retained for nodes that do not return, and native memory freed by TLS and the JIT (10 MB in the first minutes).
    private void CleanUp()
    {
        NativeHeap.Trim();
        _source?.Retention.ReleaseExpired();
        if (Roles.Current is { IsCatchingUp: true }
            || (Roles.Current is { Follows: null, TookOver: { } since } && _time.GetUtcNow() - since > HistoryRetention))
        {
            RetainHistory(null);
        }
    }

    // A full resync of an absent node costs less than a full disk on those that serve.
    private void KeepSizeLimit()
    {
        if (_source is not { Database.Storage.Compaction.Decider.Space.HoldsTooMuchWal: true } source)
        {
            return;
        }

        foreach (NodeId absent in source.Retention.ReleaseAbsent())
        {
            LogReleased(_log, absent);
        }

        // A new primary also holds its WAL from before the failover. A promoted standby must keep that, to merge the former primary's last writes.
        if (IsMember && InSync is { HaveResumed: true })
        {
            RetainHistory(null);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Starting a full resync: {Reason}")]
    private static partial void LogResync(ILogger logger, string reason);

    [LoggerMessage(2, LogLevel.Warning, "The size limit leaves no room for the WAL that the absent node {Node} needs, so it will run a full resync")]
    private static partial void LogReleased(ILogger logger, NodeId node);

    [LoggerMessage(4, LogLevel.Error, "This node has lost data, and cannot be the primary until it is repaired from another node: {Reason}")]
    private static partial void LogDataLoss(ILogger logger, string reason);
}
