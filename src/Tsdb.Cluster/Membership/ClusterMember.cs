using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Discovery;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Repair;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Sharding;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Membership;

/// <summary>A member of a cluster with automatic failover. Creates and runs the membership components. Safe for concurrent use.</summary>
internal sealed partial class ClusterMember : IClusterRole
{
    private static readonly TimeSpan StepInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetrySoon = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryElsewhere = TimeSpan.FromSeconds(30);

    private readonly MemberContext _member;
    private readonly Replica _replica;
    private readonly ReplicaRepair _repair;
    private readonly DataRole _data;
    private readonly Registration _registration;
    private readonly Readiness _readiness;
    private readonly DiskReserve _reserve;
    private readonly StatusReader _status;
    private readonly ClusterMetrics _metrics;
    private readonly IFileSystem _files;
    private readonly CancellationTokenSource _stopping = new(); // has no timer or wait handle, so needs no disposal
    private volatile TaskCompletionSource _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasStarted;
    private Task _steps = Task.CompletedTask;
    private MapGossip? _gossip;

    /// <summary>Creates the member, which is inactive until <see cref="PrepareAsync"/>.</summary>
    /// <param name="node">This node, which has not started yet.</param>
    /// <param name="options">The member's options.</param>
    /// <param name="files">The file system.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">The logger factory.</param>
    public ClusterMember(ClusterNode node, MemberOptions options, IFileSystem files, TimeProvider time, ILoggerFactory logging)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(options);
        var folder = new ClusterDirectory(files, options.DataDirectory);
        var latest = new LatestMap(ShardMap.Empty);
        var maps = new StoredMaps(folder, files);
        (_files, _reserve) = (files, new DiskReserve(options.DataDirectory, isMember: true, files, time, logging));
        Uri[] peers = [.. maps.Last.Members.Select(peer => peer.Url), .. new PendingJoin(files, options.DataDirectory).Seeds];
        var leader = new RaftLeaderClient(latest, () => [.. peers, options.Join ?? node.Local.ClusterAddress!], node.Channels, time);
        _member = new MemberContext(node, options, latest, leader, time, logging.CreateLogger<ClusterMember>());
        Commands = new ClusterCommands(node, latest, leader, folder);
        _replica = new Replica(node, options.DataDirectory, files, time, logging) { IsMember = true };
        _repair = new ReplicaRepair(node, () => ListInSyncPeers(Group), FindCurrentWal, AwaitReplicasAsync, _replica.ReportDataLoss, time, logging);
        _replica.Roles.TryMakeRoom = _reserve.TryRelease;
        _replica.ScrubAsync = ScrubAsync;
        _replica.HasOutOfSyncPeer = () => Group is var group && group.Replicas.Any(peer => !group.IsInSync(peer) && peer != _member.SelfIn(group.Map));
        _data = new DataRole(_member, _replica, _repair, _reserve, Wake);
        _registration = new Registration(_member, Commands, maps, files, logging);
        _readiness = new Readiness(_member, _registration, _replica, _data);
        Recovery = new ForcedRecovery(this, _member, _replica, _data, _registration.Voter, _registration.Removal);
        Router = new ShardRouter(new GroupContext(node, latest, _replica, () => StaleReason, time, logging.CreateLogger<ShardRouter>())
        {
            Files = files,
            DataDirectory = options.DataDirectory,
            MoveBytesPerSecond = options.MoveBytesPerSecond,
            RunRead = options.RunRead,
            ReportMoveAsync = (report, ended) => Commands.ProposeAsync((leader, call) => leader.ReportMoveAsync(report, call), ended),
        });
        _status = new StatusReader(_member, _readiness);
        _metrics = new ClusterMetrics(node.Local, latest, () => Voter is { LeadershipToken.IsCancellationRequested: false }, time);
        _metrics.ObserveRisks(() => SinglePoint.In(Map, _member.MinInSync), () => _data.IsFull);
        node.Identity.IsRemoved = id => (Map.Members.IsEmpty ? maps.Last : Map).Removed.Contains(id.Value); // the port opens before the map is loaded
        string? registered = _member.SelfIn(maps.Last)?.Address ?? folder.TryRead("votes/address");
        node.Local.RegisteredHost = Uri.TryCreate($"https://{registered}", UriKind.Absolute, out Uri? url) ? url.Host : null;
        node.Local.ContactAges = _status.ListContactAges;
        node.Local.MemberState = Describe;
        node.Peers.Primary = () => Group.Primary?.Url;
        node.Peers.Others = ListWatched;
        node.Peers.PrimaryReplied += _readiness.Renew;
        node.Settings.Pull = ended => Commands.SetAsync([], [], ended);
        node.Listener.Add(new MembersService(this, _member));
    }

    /// <inheritdoc/>
    public Task WhenRestartNeeded => _replica.WhenOutdated;

    /// <inheritdoc/>
    public Uri? Primary
    {
        get
        {
            GroupView home = Map.Home;
            if (_registration.RejectionReason is { } refusal)
            {
                throw new UnavailableException(refusal, RetryElsewhere);
            }

            if (home.Primary is { } primary && !_member.IsPrimaryIn(home))
            {
                return primary.Url;
            }

            InSyncReplicas replicas = _replica.InSync
                ?? throw new UnavailableException($"The cluster has no serving primary. {NotReadyReason}".TrimEnd(), RetrySoon) { IsFailover = true };
            replicas.ThrowIfTooFew();
            return null;
        }
    }

    /// <inheritdoc/>
    public string? NotReadyReason => _readiness.NotReadyReason;

    /// <inheritdoc/>
    public string? StaleReason => _readiness.StaleReason;

    /// <summary>The operator commands.</summary>
    public ClusterCommands Commands { get; }

    /// <summary>The cluster-wide settings when this node started.</summary>
    public IReadOnlyList<ClusterSetting> Settings { get; private set; } = [];

    /// <summary>The newest shard map.</summary>
    internal ShardMap Map => _member.Map;

    /// <summary>This node's shard group in the newest map; for a witness or a gateway, the home group.</summary>
    internal GroupView Group => _member.Group;

    /// <summary>Reads and writes all shard groups.</summary>
    internal ShardRouter Router { get; }

    /// <summary>The Raft voter; null for a member that does not vote.</summary>
    internal IVoter? Voter => _registration.Voter.Current;

    internal ForcedRecovery Recovery { get; }

    /// <inheritdoc cref="Readiness.ExclusionReason"/>
    internal string? ExclusionReason => _readiness.ExclusionReason;

    /// <summary>True once the database is attached.</summary>
    internal bool HasStarted => _hasStarted;

    /// <inheritdoc/>
    public async Task<bool> PrepareAsync(CancellationToken cancellationToken)
    {
        ShardMap map = await _registration.StartAsync(_stopping.Token, cancellationToken).ConfigureAwait(false);
        IEnumerable<Member> lastRanOld = map.Members.Where(other => PeerRelease.FindRejection(other.Address, other.Version) is not null);
        await _member.Peers.ThrowIfAnyIsTooOldAsync(lastRanOld.Select(other => other.Url)).ConfigureAwait(false);
        Settings = map.Settings;
        Member self = _member.SelfIn(map)!;
        var link = new MemberLink(_member.Latest, () => self.Number, _member.Node.Channels);
        _gossip = new MapGossip(self.Number, _member.Latest, link, _member.Time, _member.Options.Random, _member.Log);
        _member.Latest.Changed += Wake;
        _member.Latest.Changed += _member.Peers.ProbePrimary; // a lease needs a reply in the new epoch
        _member.Peers.ProbePrimary();
        _steps = Task.Run(() => Task.WhenAll(RunStepsAsync(_stopping.Token), _data.ShedWalAsync(_stopping.Token)), CancellationToken.None);
        if (self.Role != MemberRole.Data)
        {
            _member.Node.Local.Follows = null;
            _member.Node.Local.Task = self.Role == MemberRole.Witness ? "votes and forwards requests" : "forwards requests";
            return false;
        }

        await _replica.PrepareAsync(role => Task.FromResult(role ?? InitialRole()), FindResyncSource, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <inheritdoc/>
    public void Start(TimeSeriesDatabase database)
    {
        ArgumentNullException.ThrowIfNull(database);
        _data.Begin(database);
        _repair.Start(database);
        Router.Start(database);
        _hasStarted = true;
        Wake();
    }

    /// <inheritdoc/>
    public Task ConfirmPrimaryAsync(CancellationToken cancellationToken) => _replica.ReplicateAsync(
        _replica.InSync ?? throw new UnavailableException("This node is no longer the primary.", RetrySoon) { IsFailover = true }, cancellationToken);

    /// <summary>Probes all members.</summary>
    public Task<ClusterStatus> ReadStatusAsync(CancellationToken cancellationToken) => _status.ReadAsync().WaitAsync(cancellationToken);

    /// <inheritdoc cref="Verification.RunAsync"/>
    public async Task<VerifyReport> VerifyAsync(bool repair, CancellationToken cancellationToken) => VerifyReport.Combine(await Task.WhenAll(
        from view in Map.Views
        let nodes = view.Members.Select(node => new DataNode(node.Url, node == _member.SelfIn(view.Map), node == view.Primary, view.IsInSync(node)))
        select _repair.VerifyAsync(nodes, () => ListInSyncPeers(Map.ViewOf(view.Number)), repair, cancellationToken)).ConfigureAwait(false));

    /// <summary>Removes this node from the cluster. It keeps its data, and is a single server from its next start on.</summary>
    /// <exception cref="ClusterException">It may lack acknowledged writes, or the other nodes need it.</exception>
    public Task LeaveAsync(CancellationToken cancellationToken)
    {
        if (_registration.Removal is { IsKnown: true, IsInMap: false })
        {
            throw new ClusterException($"This node cannot leave, because it may lack acknowledged writes. {Removal.Reason}");
        }

        return _registration.RejectionReason is null && StaleReason is { } reason
            ? throw new ClusterException($"This node cannot leave until it is known to be in sync. {reason}")
            : Commands.LeaveAsync(cancellationToken);
    }

    /// <summary>Forced recovery: continues without the lost members, although they may hold acknowledged writes.</summary>
    /// <param name="acceptsLoss">False only describes what would happen.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ClusterException">The cluster does not need it, or this node has no data.</exception>
    public Task<RecoveryPlan> RecoverAsync(bool acceptsLoss, CancellationToken cancellationToken) => Recovery.RunAsync(acceptsLoss, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _member.Latest.Changed -= Wake;
        _member.Latest.Changed -= _member.Peers.ProbePrimary;
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _steps.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _data.Saving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Router.DisposeAsync().ConfigureAwait(false);
        await _repair.DisposeAsync().ConfigureAwait(false);
        _gossip?.Dispose();
        _metrics.Dispose();
        await _replica.DisposeAsync().ConfigureAwait(false);
        await _registration.DisposeAsync().ConfigureAwait(false);
        await _reserve.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Receives a gossip message.</summary>
    internal void Receive(MemberNumber from, MessageKind kind, ReadOnlySpan<byte> body)
    {
        _status.RecordContact(from);
        if (kind is MessageKind.KnownVersion or MessageKind.ShardMap)
        {
            _gossip?.Receive(from, kind, body);
        }
    }

    private Protocol.MemberState Describe()
    {
        Protocol.MemberState state = _data.Describe();
        (state.LacksQuorum, state.MinInSync) = (_readiness.LacksQuorum, (uint)_member.MinInSync(Group));
        state.PendingSettings.AddRange(ListPendingSettings());
        Router.Describe(state);
        if (_hasStarted && _replica.Wal is not null)
        {
            state.LabelsDatabases = _replica.Source.Database.Storage.Databases.AreLabels;
            state.UnifiesDefault = _replica.Source.Database.Storage.Databases.UnifiesDefault;
            state.StoredBytes = Map.IsSettled ? 0 : _replica.Source.Database.Storage.LocalBytes; // visits every block
        }

        return state;
    }

    // A node that has started without a quorum knows no committed settings yet.
    private IEnumerable<string> ListPendingSettings() => _member.Node.Settings.Map is { Settings.IsEmpty: false } committed
        ? _member.Options.StartupSettings.Order(StringComparer.Ordinal)
            .Where(name => !committed.HasValues(Settings.FirstOrDefault(used => used.Name == name) ?? new ClusterSetting(name, [])))
        : [];

    // A member without data forwards to the data nodes that are up.
    private IEnumerable<Uri> ListWatched() => Map is not { IsSharded: true } map ? []
        : _member.SelfIn(map) is { Role: not MemberRole.Data } ? map.Members.Where(other => other.Role == MemberRole.Data).Select(other => other.Url)
        : Router.Health.ListWatched(_member.SelfIn(map));

    private string? FindCurrentWal() => _replica.IsVerified ? _replica.Role.Source ?? _replica.Role.OwnWalId(_member.Node.Identity.Id) : null;

    private Uri[] ListInSyncPeers(GroupView group) => group.Primary is { } primary
        ? [.. group.Replicas.Where(group.IsInSync).Prepend(primary).Where(peer => peer != _member.SelfIn(group.Map)).Select(peer => peer.Url)]
        : [];

    // Keeps a repair from copying writes that a failover would truncate. The wait is bounded because writes may be blocked until this repair completes.
    private async Task AwaitReplicasAsync(CancellationToken cancellationToken)
    {
        if (_replica.InSync is { } replicas)
        {
            await replicas.WaitAsync(cancellationToken).WaitAsync(PeerMonitor.Timeout, _member.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> ScrubAsync(CancellationToken cancellationToken)
    {
        await _repair.ScrubAsync(cancellationToken).ConfigureAwait(false);
        return _repair.PendingCorruption is { } pending ? throw new UnavailableException(pending, RetrySoon) : _repair.UnrepairableCorruption is not null;
    }

    private Uri? FindResyncSource() => _registration.IsRegistered && Group is var group && !_member.IsPrimaryIn(group) ? group.Primary?.Url : null;

    // Only a new primary keeps its existing data. A member that has lost its role file cannot tell its WAL position, and needs a full resync.
    private NodeRole InitialRole()
    {
        bool hasData = _files.FileExists(Path.Combine(_member.Options.DataDirectory, "MANIFEST"));
        GroupView group = Group;
        return !_member.IsPrimaryIn(group) ? new NodeRole { Term = 0, Follows = group.Primary!.Url.ToString(), KeepsFormer = hasData }
            : group.Replicas.Any(group.IsInSync) ? new NodeRole { Term = 0, DataLoss = "its file cluster/role.json is missing", KeepsFormer = hasData }
            : new NodeRole { Term = hasData && group.Map.IsSharded ? DataRole.FirstTermOf(group.Epoch) : 0 }; // outranks empty nodes that came first
    }

    private void Wake() => Interlocked.Exchange(ref _woken, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    private async Task RunStepsAsync(CancellationToken stopping)
    {
        string? logged = null;
        while (!stopping.IsCancellationRequested)
        {
            Task woken = _woken.Task;
            try
            {
                await StepAsync(Map, stopping).ConfigureAwait(false);
                logged = null;
            }
            catch (Exception failure) when (!stopping.IsCancellationRequested)
            {
                if (failure.Message != logged)
                {
                    LogFailed(_member.Log, logged = failure.Message); // for example, a full disk
                }
            }

            await woken.WaitAsync(StepInterval, _member.Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task StepAsync(ShardMap map, CancellationToken stopping)
    {
        _readiness.Poll();
        if (_registration.RejectionReason is not null)
        {
            await (_hasStarted && _registration.IsRegistered ? _data.SuspendAsync() : Task.CompletedTask).ConfigureAwait(false);
            await _registration.YieldAsync().ConfigureAwait(false);
            return;
        }

        if (!_registration.IsRegistered)
        {
            return;
        }

        // The response also carries the map. Gossip does not reach a node whose address was replaced by a clone's.
        if (Math.Max(map.Version, _member.Peers.NewestMapVersion) > _member.Node.Settings.Version)
        {
            _member.Node.Settings.StartRefresh(stopping);
        }

        bool mayServe = _hasStarted && !_member.IsForming;
        await Task.WhenAll(_registration.FollowMapAsync(stopping), mayServe ? _data.StepAsync(_member.GroupIn(map)) : Task.CompletedTask)
            .ConfigureAwait(false);
    }

    [LoggerMessage(3, LogLevel.Error, "This node cannot assume its role yet, and keeps trying: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
