using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Groups;

/// <summary>Finds the shard groups that are down: they have accepted no writes for longer than a failover takes. Safe for concurrent use.</summary>
/// <remarks>Each node decides by its own probes, because the Raft quorum may be lost with the group.</remarks>
internal sealed partial class GroupHealth : IDisposable
{
    /// <summary>How long a failover is waited for. Many clients time out after 10 s.</summary>
    public static readonly TimeSpan FailoverTimeout = TimeSpan.FromSeconds(9);

    private static readonly TimeSpan StandInAfter = 3 * PeerMonitor.Interval;

    private readonly PeerMonitor _peers;
    private readonly LatestMap _latest;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Meter _meter = new(CallCountInterceptor.MeterName);
    private readonly Lock _gate = new(); // guards changes of the fields below
    private volatile ImmutableDictionary<GroupNumber, Record> _groups = [];
    private volatile TaskCompletionSource _foundDown = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _updatedAt;

    public GroupHealth(PeerMonitor peers, LatestMap latest, TimeProvider time, ILogger log)
    {
        (_peers, _latest, _time, _log) = (peers, latest, time, log);
        _meter.CreateObservableGauge("cluster_group_down", Measure, "{group}", "1 for a shard group that accepts no writes beyond a failover, otherwise 0.");
        peers.Probing += Update;
    }

    /// <summary>Completes at the next round of probes in which a group is down.</summary>
    public Task WhenAnyIsDown => _foundDown.Task;

    private IEnumerable<GroupView> Groups => _latest.Value is { IsSharded: true } map ? map.Views.Where(group => group.Owned.Count > 0) : [];

    /// <summary>Returns why a group is down; null if it is not. One good reply of its primary ends that.</summary>
    public string? FindOutage(GroupView group) => _groups.GetValueOrDefault(group.Number) is { IsDown: true } ? FindProblem(group) : null;

    /// <summary>Lists the groups that are down.</summary>
    public (string Group, string Reason)[] ListOutages() =>
        [.. from view in Groups let reason = FindOutage(view) where reason is not null select (view.Name, reason!)];

    /// <summary>Returns true if a group is down, and a call to one of its members would only wait for a timeout.</summary>
    public bool IsUnreachable(GroupView group, Member member) => FindOutage(group) is not null && _peers.IsDown(member.Url);

    /// <exception cref="GroupDownException">The group is down, and its primary is unreachable.</exception>
    public void ThrowIfUnreachable(GroupView group)
    {
        if (FindOutage(group) is { } reason && _peers.IsDown(group.Primary!.Url))
        {
            throw new GroupDownException(reason, isTransient: false);
        }
    }

    /// <summary>Lists the members that a data node probes: the primaries, and the replicas that reads may soon have to skip.</summary>
    /// <remarks>A primary already probes its own replicas, and starting to watch them would restart their timeouts.</remarks>
    public IEnumerable<Uri> ListWatched(Member? self) =>
        from view in _latest.Value.Views
        let isFailing = _groups.TryGetValue(view.Number, out Record? record) && _time.GetElapsedTime(record.ServedAt) > PeerMonitor.Timeout
        from member in isFailing && view.Primary!.Number != self?.Number ? view.Members : [view.Primary!]
        select member.Url;

    /// <summary>Returns the virtual shards of a group, and its share of those whose owner has no running primary.</summary>
    /// <remarks>It does not wait for a failover, so it suits only work that two nodes may do at the same time.</remarks>
    public ShardSet WithOrphans(GroupView own)
    {
        GroupView[] running = [.. own.Map.Views.Where(group => group.Number == own.Number || HasRunningPrimary(group))];
        ShardSet orphans = running.Aggregate(ShardSet.All, (rest, group) => rest.Except(group.Owned));
        return own.Owned.Union(ShardSet.Of(orphans.Shards.Where(shard => running.Length > 0 && running[shard.Value % running.Length].Number == own.Number)));
    }

    /// <summary>Like <see cref="WithOrphans"/>, but only once the owner is down, for work whose state is costly to hand over.</summary>
    public ShardSet WithShardsOfDownGroups(GroupView own) => own.Map.Views
        .Where(group => group.Number != own.Number && FindOutage(group) is null)
        .Aggregate(WithOrphans(own), (rest, group) => rest.Except(group.Owned));

    /// <inheritdoc/>
    public void Dispose()
    {
        _peers.Probing -= Update;
        _meter.Dispose();
    }

    private bool HasRunningPrimary(GroupView group) => _peers.Find(group.Primary!.Url) is not { } peer
        || (peer is { IsRefused: false, Last: null or { Member.Phase: Phase.Primary } } && _time.GetElapsedTime(peer.ContactAt) < StandInAfter);

    private string? FindProblem(GroupView group) => _peers.StateOf(group.Primary!.Url) switch
    {
        null => $"Its primary {group.Primary.Address} is unreachable.",
        { Phase: not Phase.Primary } => "It has no serving primary.",
        { Fault: Fault.Outage } state => state.FaultReason,
        { WriteObstacle: { Length: > 0 } obstacle } => obstacle,
        _ => null,
    };

    private void Update()
    {
        lock (_gate)
        {
            long now = _time.GetTimestamp();
            bool wasPaused = _time.GetElapsedTime(_updatedAt, now) > PeerMonitor.Timeout;
            (_groups, _updatedAt) = (Groups.ToImmutableDictionary(group => group.Number, group => Next(group, now, wasPaused)), now);
            if (_groups.Values.Any(record => record.IsDown))
            {
                Interlocked.Exchange(ref _foundDown, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            }
        }
    }

    private Record Next(GroupView group, long now, bool wasPaused)
    {
        Member primary = group.Primary!;
        Record last = _groups.GetValueOrDefault(group.Number) ?? new Record(now, primary.Number, now, IsDown: false);
        string? problem = FindProblem(group);

        // A pause of this process says nothing about the group, and a late successor gets the time to start serving.
        long servedAt = wasPaused && !last.IsDown ? now : problem is null ? _peers.Find(primary.Url)!.ContactAt : last.ServedAt;
        long namedAt = primary.Number == last.Primary ? last.NamedAt : now;
        bool isOverdue = _time.GetElapsedTime(servedAt, now) > FailoverTimeout && _time.GetElapsedTime(namedAt, now) > PeerMonitor.Timeout;
        bool isDown = problem is not null && (last.IsDown || isOverdue);
        if (isDown && !last.IsDown)
        {
            LogDown(_log, group.Name, problem!);
        }
        else if (last.IsDown && !isDown)
        {
            LogBack(_log, group.Name);
        }

        return new Record(servedAt, primary.Number, namedAt, isDown);
    }

    private IEnumerable<Measurement<int>> Measure() =>
        Groups.Select(group => new Measurement<int>(FindOutage(group) is null ? 0 : 1, KeyValuePair.Create<string, object?>("group", group.Name)));

    [LoggerMessage(13, LogLevel.Warning, "Shard group {Group} is down, and requests no longer wait for it: {Reason}")]
    private static partial void LogDown(ILogger logger, string group, string reason);

    [LoggerMessage(14, LogLevel.Information, "Shard group {Group} accepts writes again")]
    private static partial void LogBack(ILogger logger, string group);

    private sealed record Record(long ServedAt, MemberNumber Primary, long NamedAt, bool IsDown);
}
