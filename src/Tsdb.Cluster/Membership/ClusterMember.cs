using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Discovery;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Repair;
using Tsdb.Cluster.Security;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Membership;

/// <summary>
/// A server of a cluster that decides by itself who takes writes. It votes, or learns by gossip what was decided, and leads or follows accordingly. Safe for
/// concurrent use.
/// </summary>
public sealed partial class ClusterMember : IClusterRole
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryElsewhere = TimeSpan.FromSeconds(30);

    private const string NumberFile = "member"; // in the cluster's folder: the number this server has

    private readonly ClusterNode _node;
    private readonly MemberOptions _options;
    private readonly Replica _replica;
    private readonly ReplicaRepair _repair;
    private readonly LeaderCalls _leader;
    private readonly LatestMap _latest = new(ShardMap.Empty);
    private readonly CopyReports _reports;
    private readonly StatusReader _status;
    private readonly ClusterMetrics _metrics;
    private readonly ClusterFolder _folder;
    private readonly IFileSystem _files;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _logging;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stopping = new(); // without timer or handle it needs no disposing
    private readonly List<Task> _work = [];
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously); // completes with the next map
    private volatile IVoter? _voter;
    private volatile LeaderDuties? _duties;
    private MapGossip? _gossip;
    private Heartbeats? _heartbeats;
    private volatile SyncedCopies? _copies; // while this member leads the copies

    /// <summary>Takes part from <see cref="PrepareAsync"/> on.</summary>
    /// <param name="node">This node, which has not started yet.</param>
    /// <param name="options">Its options.</param>
    /// <param name="files">The disk.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">Where it logs.</param>
    public ClusterMember(ClusterNode node, MemberOptions options, IFileSystem files, TimeProvider time, ILoggerFactory logging)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(options);
        _node = node;
        _options = options;
        _folder = new ClusterFolder(files, options.DataDirectory);
        _files = files;
        _time = time;
        _logging = logging;
        _log = logging.CreateLogger<ClusterMember>();
        _leader = new LeaderCalls(_latest, () => options.Join ?? node.Local.ClusterAddress!, node.Channels, time);
        _reports = new CopyReports(
            _latest, (report, ended) => _leader.DecideAsync((leader, options) => leader.ReportCopyAsync(report, options), ended), time, _log);
        _status = new StatusReader(node, _latest, time);
        node.Local.Silence = _status.ListSilence;
        _metrics = new ClusterMetrics(node.Local, _latest, () => _voter is { Leading.IsCancellationRequested: false }, time);
        node.Identity.IsRemoved = id => Map.Removed.Contains(id.Value);
        Commands = new ClusterCommands(node, _latest, _leader, _folder);
        _replica = new Replica(node, options.DataDirectory, files, time, logging);
        _repair = new ReplicaRepair(node, () => InSyncPeers(Map), _ => Task.CompletedTask, reason => LogFailed(_log, reason), time, logging);
        node.Listener.Add(new MembersService(this));
    }

    /// <inheritdoc/>
    public Task WhenOutdated => _replica.WhenOutdated;

    /// <inheritdoc/>
    public Uri? Writer
    {
        get
        {
            ShardMap map = Map;
            if (map.Removed.Contains(FolderId))
            {
                throw new UnavailableException(MemberChanges.TakenOut, RetryElsewhere);
            }

            Member leads = map.Find(map.Shards[0].Copies.Primary)
                ?? throw new UnavailableException("Nobody in the cluster takes writes yet.", Retry) { IsFailover = true };
            if (leads.FolderId != FolderId)
            {
                return MemberLink.AddressOf(leads);
            }

            SyncedCopies copies = _copies ?? throw new UnavailableException("This server is about to take writes.", Retry) { IsFailover = true };
            copies.ThrowIfTooFew();
            return null;
        }
    }

    /// <inheritdoc/>
    public string? StaleReason => null;

    /// <inheritdoc/>
    public string? Trouble => Map switch
    {
        { Version: 0 } => "This server is joining its cluster.",
        var map when map.Removed.Contains(FolderId) => MemberChanges.TakenOut,
        _ when Self is { IsDrained: true } => "This server is about to be stopped.",
        var map when Self is { Role: MemberRole.Data } self && map.Shards.Any(shard => !shard.Copies.IsInSync(self.Number)) =>
            "This server does not have everything yet.",
        _ when _voter is { Leader: null } => "This server has no contact to a majority of its cluster.",
        _ => null,
    };

    /// <summary>What a person can have the cluster do.</summary>
    public ClusterCommands Commands { get; }

    /// <summary>What all servers are set to, as the cluster had it when this one started.</summary>
    public IReadOnlyList<ClusterSetting> Settings { get; private set; } = [];

    /// <summary>Grows with each decision that this member has heard of.</summary>
    public long Decisions => Map.Version;

    /// <summary>The newest shard map.</summary>
    internal ShardMap Map => _latest.Value;

    /// <summary>Votes; null for a member that does not.</summary>
    internal IVoter? Voter => _voter;

    /// <summary>Names this server's data folder in the map.</summary>
    internal Guid FolderId => _node.Identity.Id.Value;

    private Member? Self => Map.Find(FolderId);

    private string VotesFolder => Path.Combine(_options.DataDirectory, "cluster", "votes");

    /// <inheritdoc/>
    public async Task<bool> PrepareAsync(CancellationToken cancellationToken)
    {
        if (_options.Join is null || _files.DirectoryExists(VotesFolder))
        {
            await VoteAsync(isFirst: _options.Join is null, cancellationToken).ConfigureAwait(false);
        }

        var joining = new JoinMember
        {
            Id = _node.Identity.Id.ToString(),
            Address = _node.Local.ClusterAddress!.Authority,
            ClientAddress = $"{_node.Local.ClientAddress}",
            Zone = _options.Zone,
            Role = (uint)(_options.IsWitness ? MemberRole.Witness : MemberRole.Data),
            Version = _options.Version,
            Number = uint.TryParse(_folder.TryRead(NumberFile), out uint former) ? former : 0,
            Settings = { SettingMessages.Of(_options.Settings) },
        };
        Settings = (await Commands.DecideAsync((leader, options) => leader.JoinAsync(joining, options), cancellationToken).ConfigureAwait(false)).Settings;
        Member self = Self!;
        _folder.Write(NumberFile, $"{self.Number.Value}\n");
        if (self.Role != MemberRole.Gateway)
        {
            if (_voter is null)
            {
                await VoteAsync(isFirst: false, cancellationToken).ConfigureAwait(false);
            }

            // Also one that voted before: it may have moved.
            var vote = new VoteMember { Member = self.Number.Value };
            await Commands.DecideAsync((leader, options) => leader.VoteAsync(vote, options), cancellationToken).ConfigureAwait(false);
        }

        Gossip(self.Number);
        if (self.Role != MemberRole.Data)
        {
            _node.Local.Follows = null;
            _node.Local.Task = self.Role == MemberRole.Witness ? "votes, and passes requests on" : "passes requests on";
            return false;
        }

        await _replica.PrepareAsync(role => Task.FromResult(RoleOf(role)), cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Asks all members how they are.</summary>
    public Task<ClusterStatus> ReadStatusAsync(CancellationToken cancellationToken) => _status.ReadAsync(cancellationToken);

    /// <inheritdoc/>
    public void Begin(TimeSeriesDatabase database)
    {
        ArgumentNullException.ThrowIfNull(database);
        _replica.Begin(database);
        _repair.Begin(database);
        _latest.Changed += Wake;
        _work.Add(Task.Run(() => KeepRoleAsync(_stopping.Token)));
    }

    /// <inheritdoc/>
    public Task ReplicateAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _latest.Changed -= Wake;
        await _stopping.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _heartbeats?.Dispose();
        _gossip?.Dispose();
        _metrics.Dispose();
        await _repair.DisposeAsync().ConfigureAwait(false);
        await _replica.DisposeAsync().ConfigureAwait(false);
        if (_voter is { } voter)
        {
            await voter.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Says whether this member leads and holds another one dead.</summary>
    internal bool IsDead(MemberNumber other) => _duties is { } duties && duties.IsDead(other);

    /// <summary>Takes a short message of another member.</summary>
    internal void Hear(MemberNumber from, MessageKind kind, ReadOnlySpan<byte> body)
    {
        _status.Hear(from);
        if (kind == MessageKind.Heartbeat)
        {
            _duties?.Hear(from);
        }
        else if (kind != default) // else somebody asks whether this server is there
        {
            _gossip?.Receive(from, kind, body);
        }
    }

    private async Task VoteAsync(bool isFirst, CancellationToken cancellationToken)
    {
        IVoter voter = _voter = await _options.StartVoter(
            Voting.Describe(_node, VotesFolder, isFirst, _logging), _latest, _files, cancellationToken).ConfigureAwait(false);
        LeaderDuties duties = _duties = new LeaderDuties(voter, _latest, _node.Channels, () => Self?.Number ?? default, _time, _log);
        _work.Add(Task.Run(() => duties.RunAsync(_stopping.Token), CancellationToken.None));
    }

    private void Gossip(MemberNumber self)
    {
        var link = new MemberLink(_latest, () => self, _node.Channels);
        _gossip = new MapGossip(self, _latest, link, _time, _options.Random);
        _heartbeats = new Heartbeats(self, () => _voter?.Leader, link, _time);
    }

    private NodeRole RoleOf(NodeRole? role)
    {
        uint epoch = Map.Shards[0].Epoch;
        if (Map.Shards[0].Copies.Primary == Self!.Number)
        {
            return (role ?? new NodeRole()) with { Term = epoch, Follows = null };
        }

        string leads = MemberLink.AddressOf(Map.Find(Map.Shards[0].Copies.Primary)!).ToString();
        return role switch
        {
            null => new NodeRole { Term = epoch, Follows = leads, KeepsFormer = _files.FileExists(Path.Combine(_options.DataDirectory, "MANIFEST")) },
            { Follows: null } => role with { Follows = leads, Source = role.OwnLog(_node.Identity.Id) },
            _ => role with { Follows = leads },
        };
    }

    private void Wake() => Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    private async Task KeepRoleAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed = _changed.Task;
            ShardMap map = Map;
            if (Self is not { } self)
            {
                LogNoMember(_log);
                return;
            }

            bool isSettled = false;
            try
            {
                isSettled = await TakeRoleAsync(map, self, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                LogFailed(_log, failure.Message); // a full disk, say
            }

            await changed.WaitAsync(isSettled ? Timeout.InfiniteTimeSpan : Pause, _time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    // Returns whether nothing is left to do until the map changes.
    private async Task<bool> TakeRoleAsync(ShardMap map, Member self, CancellationToken cancellationToken)
    {
        CopySet copies = map.Shards[0].Copies;
        if (copies.Primary == self.Number)
        {
            await LeadAsync(map, cancellationToken).ConfigureAwait(false);
            return map.Members.All(member => !copies.Has(member.Number) || copies.IsInSync(member.Number));
        }

        if (map.Find(copies.Primary) is { } leads)
        {
            _copies = null;
            await _replica.FollowAsync(MemberLink.AddressOf(leads)).ConfigureAwait(false);
        }

        return true;
    }

    private async Task LeadAsync(ShardMap map, CancellationToken cancellationToken)
    {
        ShardPlacement placement = map.Shards[0];
        if (_copies is null)
        {
            var copies = new SyncedCopies(_replica.Source.Database.Storage.Log, slow => _ = _reports.TellAsync(slow, isInSync: false, _stopping.Token), _time);
            copies.Count(InSync(map), LeastOf(map));
            await _replica.LeadAsync(role => role with { Term = placement.Epoch, Follows = null, Source = null, TookOver = _time.GetUtcNow() }, copies)
                .ConfigureAwait(false);
            _copies = copies;
            LogLeads(_log, placement.Epoch);
        }

        // Who is about to count is waited for first: when the map says so, it has everything.
        NodeId[] close = [.. map.Members
            .Where(member => member.Role == MemberRole.Data && placement.Copies.Has(member.Number) && !placement.Copies.IsInSync(member.Number))
            .Select(member => new NodeId(member.FolderId)).Where(_copies.IsClose)];
        _copies.Count([.. InSync(map), .. close, .. _reports.Unsettled], LeastOf(map));
        bool haveAll = close.Length > 0 && await HaveAllAsync(_copies, cancellationToken).ConfigureAwait(false);
        foreach (NodeId copy in close.Union(_reports.Unsettled))
        {
            if (haveAll || !close.Contains(copy))
            {
                await _reports.TellAsync(copy, haveAll, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<bool> HaveAllAsync(SyncedCopies copies, CancellationToken cancellationToken)
    {
        try
        {
            await copies.WaitAsync(cancellationToken).WaitAsync(Retry, _time, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is TimeoutException or UnavailableException)
        {
            return false;
        }
    }

    private IEnumerable<NodeId> InSync(ShardMap map) =>
        from member in map.Members
        where member.FolderId != FolderId && map.Shards[0].Copies.IsInSync(member.Number)
        select new NodeId(member.FolderId);

    private Uri[] InSyncPeers(ShardMap map) => [.. map.Members
        .Where(member => member.FolderId != FolderId && map.Shards[0].Copies.IsInSync(member.Number))
        .OrderBy(member => member.Number != map.Shards[0].Copies.Primary).Select(MemberLink.AddressOf)];

    private int LeastOf(ShardMap map) => _options.MinCopies ?? (map.Members.Count(member => member.Role == MemberRole.Data) >= 3 ? 2 : 1);

    [LoggerMessage(1, LogLevel.Information, "This server takes the cluster's writes, in epoch {Epoch}")]
    private static partial void LogLeads(ILogger logger, uint epoch);

    [LoggerMessage(4, LogLevel.Warning, "This server is no member of its cluster any more: it takes no writes, and passes none on")]
    private static partial void LogNoMember(ILogger logger);

    [LoggerMessage(3, LogLevel.Error, "What the cluster decided cannot be done here yet, and is tried again: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
