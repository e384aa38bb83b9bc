using System.Collections.Concurrent;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Membership;

/// <summary>Builds the status of the cluster from a probe of each member. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
/// <param name="readiness">Its readiness.</param>
internal sealed class StatusReader(MemberContext context, Readiness readiness)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<MemberNumber, DateTimeOffset> _lastContact = new();
    private readonly DateTimeOffset _started = context.Time.GetUtcNow();

    private DateTimeOffset Now => context.Time.GetUtcNow();

    /// <summary>Records a contact with a member.</summary>
    public void RecordContact(MemberNumber from) => _lastContact[from] = Now;

    /// <summary>Returns the time since the last contact with each member.</summary>
    public IEnumerable<KeyValuePair<uint, TimeSpan>> ListContactAges() =>
        _lastContact.Select(member => KeyValuePair.Create((uint)member.Key.Value, Now - member.Value));

    /// <summary>Probes all members, which takes 1 s if one is unreachable.</summary>
    public async Task<ClusterStatus> ReadAsync()
    {
        ShardMap map = context.Map;
        Member? self = context.SelfIn(map);
        (MemberStatus Status, MemberState? State)[] probed = await Task.WhenAll(
            map.Members.OrderBy(member => member != self).ThenBy(member => member.Number.Value)
                .Select(member => ProbeAsync(map, member))).ConfigureAwait(false);
        MemberStatus[] members = [.. probed.Select(member => WithLastContact(member.Status))];
        MemberStatus[] voters = [.. members.Where(member => member.IsVoter)];
        int reachable = voters.Count(member => member.Node.Trouble is null);
        bool hasMajority = 2 * reachable > voters.Length;
        IEnumerable<string> missing = FindMissingMembers(map, voters.Length, reachable)
            .Concat(hasMajority ? FindWriteObstacles(map, probed) : [])
            .Concat(members.Zip(probed, (status, member) => FindProblems(status, member.State)).SelectMany(problems => problems))
            .Concat(FindConfigDifferences(members));
        Dictionary<uint, MoveProgress> progress =
            probed.Select(member => member.State?.Move).OfType<MoveProgress>().DistinctBy(move => move.Move).ToDictionary(move => move.Move);

        // The other findings would advise a recovery, from a map that describes no working cluster.
        if (readiness.ExclusionReason is { } exclusion)
        {
            return new ClusterStatus(map.Version, hasMajority, members, [exclusion]) { Map = map, Progress = progress };
        }

        return new ClusterStatus(map.Version, hasMajority, members, [.. missing, .. FindShardProblems(map, progress)])
        {
            Map = map,
            Progress = progress,
            Risks = [.. SinglePoint.In(map, context.MinInSync)],
            PendingRestarts = [.. FindPendingRestarts(members)],
        };
    }

    private async Task<(MemberStatus Status, MemberState? State)> ProbeAsync(ShardMap map, Member member)
    {
        string id = new NodeId(member.Id).ToString();
        (Node? reply, string? failure) = await context.Peers.ProbeAsync(member.Url, ProbeTimeout).ConfigureAwait(false);
        if (reply is not null && reply.Id != id)
        {
            (reply, failure) = (null, $"Another node runs at {member.Address}.");
        }

        if (reply is not null)
        {
            RecordContact(member.Number);
            MergeContacts(reply);
        }

        GroupView group = map.GroupOf(member.Number);
        bool isInSync = group.IsInSync(member) && reply is not (null or { Member.Fault: Fault.Corruption });
        var status = new MemberStatus(
            member.Number.Value,
            member.Role.ToString().ToLowerInvariant(),
            member.Zone,
            group.Primary == member ? group.Owned.Count : 0,
            group.Owned.Count,
            isInSync && reply!.TierFault.Length == 0 ? group.Owned.Count : 0,
            member.IsDrained,
            reply is not null
                ? NodeStatus.Of(reply, Now)
                : new NodeStatus
                {
                    Id = id,
                    ClusterAddress = $"{member.Url}",
                    ClientAddress = member.ClientAddress,
                    Version = member.Version,
                    Trouble = failure,
                })
        {
            IsVoter = member.IsVoter,
            Group = member.Role == MemberRole.Data ? group.Name : null,
            IsPrimary = group.Primary == member,
            IsInSync = isInSync,
            PendingSettings = [.. reply?.Member?.PendingSettings ?? []],
        };
        return (status, reply?.Member);
    }

    // Each member gossips with few others, so the last contact with an unreachable one may be known only elsewhere.
    private void MergeContacts(Node reply)
    {
        foreach ((uint member, long silentMs) in reply.SilentMs)
        {
            DateTimeOffset at = Now - TimeSpan.FromMilliseconds(silentMs);
            _lastContact.AddOrUpdate(new MemberNumber((ushort)member), at, (_, known) => known > at ? known : at);
        }
    }

    private MemberStatus WithLastContact(MemberStatus member) =>
        member.Node.Trouble is not null && _lastContact.TryGetValue(new MemberNumber((ushort)member.Number), out DateTimeOffset heard)
            ? member with { Node = member.Node with { Heard = heard } }
            : member;

    private static IEnumerable<string> FindMissingMembers(ShardMap map, int voters, int reachable)
    {
        if (2 * reachable <= voters)
        {
            yield return $"No quorum: {reachable} of {voters} voting members are reachable, and writes need {(voters / 2) + 1}. "
                + "If the others are lost or have new addresses, run tsdb cluster recover. "
                + "Do not run it if they, or nodes that have replaced them, still serve: that would create a second cluster.";
        }
        else if (voters < 3)
        {
            yield return $"The cluster has {voters} of the 3 voting members that it needs to survive a failure: add a data node or a witness.";
        }

        int dataNodes = map.Home.Members.Count();
        if (!map.IsSharded && dataNodes < ShardGroup.MaxMembers && map.Members.FirstOrDefault(member => member.Role == MemberRole.Gateway) is { } gateway)
        {
            yield return $"The cluster has {dataNodes} of 3 data nodes. Member {gateway.Number.Value} at {gateway.Address} is a gateway: "
                + "to make it a data node, remove it, and join it again with an empty data directory.";
        }
    }

    // The primary's file decides what is scraped and evaluated, so a failover would change that.
    private static IEnumerable<string> FindConfigDifferences(MemberStatus[] members)
    {
        string[] variants =
        [
            .. from member in members
               where member is { Group: not null, Node.Trouble: null }
               group member.Number by member.Node.ConfigChecksum into same
               select $"{(same.Key == 0 ? "none" : $"checksum {same.Key:x16}")} on member {string.Join(", ", same.Order())}",
        ];
        return variants.Length > 1 ? [$"The data nodes run different Prometheus configurations or rule files: {string.Join("; ", variants)}."] : [];
    }

    private static IEnumerable<string> FindPendingRestarts(MemberStatus[] members) =>
        from member in members.OrderBy(member => member.Number)
        where member.PendingSettings.Count > 0
        group member.Number by string.Join(", ", member.PendingSettings) into same
        select $"A restart is pending on member {string.Join(", ", same)}, to apply {same.Key}. Drain and restart one node at a time.";

    // What can block writes although a majority responds to probes.
    private IEnumerable<string> FindWriteObstacles(ShardMap map, (MemberStatus Status, MemberState? State)[] probed)
    {
        foreach ((MemberStatus member, _) in probed.Where(member => member.State is { LacksQuorum: true }))
        {
            yield return $"{NameOf(member)} has no quorum: it reaches no Raft leader. Check the Raft ports, each of which follows a cluster port. "
                + "If no member reaches one, see tsdb cluster recover.";
        }

        foreach (GroupView group in map.Views)
        {
            // The primary's minimum applies, if the nodes were given different ones.
            int required = probed.FirstOrDefault(member => member.Status.Group == group.Name && member.Status.IsPrimary).State is { MinInSync: > 0 } primary
                ? (int)primary.MinInSync
                : context.MinInSync(group);
            int inSync = probed.Count(member => member.Status.Group == group.Name && member.Status.IsInSync);
            if (inSync < required)
            {
                string nodes = map.IsSharded ? $"nodes of shard group {group.Name}" : "nodes";
                string remedy = inSync > 0 ? "tsdb cluster remove for each"
                    : probed.Any(member => member.Status.Group == group.Name && member.Status.Node.Trouble is null) ? "tsdb cluster recover on a survivor"
                    : "tsdb cluster remove --accept-loss for each";
                yield return $"Too few {nodes} are in sync: {inSync}, and writes need {required} (--cluster-min-copies). If the others are lost, run {remedy}.";
            }
        }
    }

    private static IEnumerable<string> FindShardProblems(ShardMap map, Dictionary<uint, MoveProgress> progress)
    {
        if (map.IsSharded && map.Owners.ShardsOf(default) is { Count: > 0 } unowned)
        {
            yield return $"The virtual shards {unowned} have no owner: restore their backup, or run tsdb cluster rebalance --accept-loss.";
        }

        foreach (GroupView group in map.IsSharded ? map.Views : [])
        {
            if (group is { Owned.Count: 0, Group.IsDecommissioned: false } && map.Plan.ShardsOf(group.Number).Count == 0)
            {
                yield return $"Shard group {group.Name} owns no virtual shards: run tsdb cluster rebalance.";
            }

            foreach ((string zone, _) in group.Members.CountBy(member => member.Zone).Where(zone => zone is { Key.Length: > 0, Value: > 1 }))
            {
                yield return $"Shard group {group.Name} has more than one member in zone {zone}.";
            }
        }

        foreach (ShardMove move in map.Moves.Where(move => progress.GetValueOrDefault(move.Id) is { Error.Length: > 0 }))
        {
            yield return $"The move from shard group {map.ViewOf(move.From).Name} to {map.ViewOf(move.To).Name} is being retried: {progress[move.Id].Error}";
        }
    }

    private static string NameOf(MemberStatus member) => $"Member {member.Number} at {new Uri(member.Node.ClusterAddress).Authority}";

    private IEnumerable<string> FindProblems(MemberStatus member, MemberState? state)
    {
        string name = NameOf(member);
        if (member.Node.Trouble is not null)
        {
            string since = member.Node.Heard is null ? "this node started, at " : "";
            string lost = member.IsPrimary ? " It is the primary: writes wait for a failover." : "";
            yield return $"{name} has been unreachable since {since}{member.Node.Heard ?? _started:yyyy-MM-dd HH:mm:ss} UTC.{lost}";
        }
        else if (state is { Fault: not Fault.None })
        {
            string stuck = member.IsPrimary && state.Phase != Phase.Primary ? " If no replica takes over, see tsdb cluster recover." : "";
            yield return $"{name} has a storage fault: {state.FaultReason.TrimEnd('.')}.{stuck}";
        }
        else if (member.IsPrimary && state is { Phase: not Phase.Primary })
        {
            yield return $"{name} is named primary, but is not serving yet: after a restart it waits up to 30 s for the other in-sync nodes, "
                + "and longer if it is known to lack acknowledged writes. If the nodes that hold them are lost, see tsdb cluster recover.";
        }
        else if (member.Group is not null && (!member.IsInSync || state is { IsCurrent: false }))
        {
            yield return $"{name} is out of sync{(state is { Phase: Phase.Resyncing } ? ", and in a full resync" : "")}.";
        }
        else if (state is { FaultReason.Length: > 0 })
        {
            yield return $"{name} has corruption that no other node can repair: {state.FaultReason.TrimEnd('.')}.";
        }

        if (member is { IsDrained: true, Node.Trouble: null })
        {
            yield return $"{name} is drained, and fails /-/ready. Restart it to end the drain.";
        }

        if (member.Node.TierError is { } error)
        {
            yield return $"{name} cannot read its tiered samples, so it is not a full copy. {error}";
        }

        if (state is { ResyncObstacle.Length: > 0 })
        {
            yield return $"{name} has a full resync that does not fit: {state.ResyncObstacle}";
        }

        if (state is { IsFull: true })
        {
            yield return $"{name} has a full disk. Enlarge it, delete series, or shorten the retention and run tsdb retention apply.";
        }

        if (member.IsPrimary && state is { ShardMismatch.Length: > 0 })
        {
            yield return $"Shard group {member.Group} does not match the shard map. {state.ShardMismatch}";
        }

        if (member.Node.ClockAhead.Duration() > ClockTolerance)
        {
            string direction = member.Node.ClockAhead > TimeSpan.Zero ? "ahead" : "behind";
            yield return $"{name}: its clock is {member.Node.ClockAhead.Duration().TotalSeconds:0} s {direction}.";
        }
    }
}
