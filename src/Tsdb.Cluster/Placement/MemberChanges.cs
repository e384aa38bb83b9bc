using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Membership changes of the shard map.</summary>
internal static class MemberChanges
{
    /// <summary>The error for a removed node. Nodes compare this text with the Raft leader's response, across releases, so it must not change.</summary>
    public const string RemovedMessage = "This server was taken out of the cluster. It can join again with an empty data folder and a new token.";

    /// <summary>
    /// Adds a member and assigns its number, or registers the restart of an existing one. A data node creates its group as the primary, or joins it as an
    /// out-of-sync replica. A restored node also becomes the primary of a group that empty nodes have created before it.
    /// </summary>
    /// <param name="map">The map.</param>
    /// <param name="newcomer">The member; its number is ignored.</param>
    /// <param name="group">The group of a data node; null for the first group, or to be a gateway if that has no room.</param>
    /// <exception cref="PlacementException">The node was removed earlier, another member has its address, or it cannot be a member of the group.</exception>
    public static ShardMap Join(this ShardMap map, Member newcomer, GroupRequest? group = null)
    {
        map.RequireFormat(newcomer);
        if (map.Find(newcomer.Id) is { } known)
        {
            return map.Rejoin(newcomer with { Number = known.Number, Role = known.Role, IsNonVoter = known.IsNonVoter });
        }

        Check(map, newcomer);
        bool hasGroup = group is not null || map.LastGroup == default || map.FindGroup(ShardGroup.FirstName)?.ReplicaSet.Count < ShardGroup.MaxMembers;
        var number = new MemberNumber((ushort)(map.LastNumber.Value + 1));
        Member member = newcomer with { Number = number, Role = newcomer.Role == MemberRole.Data && !hasGroup ? MemberRole.Gateway : newcomer.Role };
        ShardMap joined = map with { Members = map.Members.Add(member), LastNumber = number };
        joined = member.Role == MemberRole.Data ? joined.AddToGroup(number, group ?? new GroupRequest(ShardGroup.FirstName)) : joined;
        return joined.IsSharded && member.IsVoter && map.Voters.Count() >= VoterChanges.MaxVoters ? joined.Update(member with { IsNonVoter = true }) : joined;
    }

    /// <summary>Updates a member's entry, for example its address after a move, or its drained flag.</summary>
    /// <exception cref="PlacementException">It is not a member.</exception>
    public static ShardMap Update(this ShardMap map, Member member)
    {
        Member known = map.Find(member.Number) ?? throw new PlacementException(RemovedMessage);
        return known == member ? map : map with { Members = map.Members.Replace(known, member) };
    }

    /// <summary>Removes a member. If it is a primary, an in-sync replica takes over. The last member of a group takes the group with it.</summary>
    /// <param name="map">The map.</param>
    /// <param name="number">The member.</param>
    /// <param name="acceptsLoss">True to remove a group that owns virtual shards, which then have no owner.</param>
    /// <exception cref="PlacementException">It is the only in-sync replica of a group that is still needed.</exception>
    public static ShardMap Leave(this ShardMap map, MemberNumber number, bool acceptsLoss = false)
    {
        if (map.Find(number) is not { } member)
        {
            return map;
        }

        ShardMap handedOver = map.HandOver(number);
        GroupView group = handedOver.GroupOf(number);
        ShardMap without = group.Primary != member ? handedOver.Replace(number, copies => copies.Without(number))
            : map.Groups.Length > 1 && !group.Replicas.Any() ? RemoveGroup(group, acceptsLoss)
            : throw new PlacementException(
                $"Member {number.Value} cannot leave: it is the only in-sync replica of {group.Owned.Count} virtual shards. Wait until another is in sync. " +
                "If it is permanently lost, run tsdb cluster recover on a surviving node.");
        return without with { Members = map.Members.Remove(member), Removed = map.Removed.Add(member.Id) };
    }

    private static void Check(ShardMap map, Member newcomer)
    {
        if (map.Removed.Contains(newcomer.Id))
        {
            throw new PlacementException(RemovedMessage);
        }

        if (map.Members.FirstOrDefault(member => member.Address == newcomer.Address) is { } former)
        {
            throw new PlacementException(
                $"Member {former.Number.Value} already has the address {former.Address}. If its data is permanently lost, remove it first: " +
                $"tsdb cluster remove {former.Address}. Otherwise give this node another address with --cluster-listen.");
        }

        if (map.LastNumber.Value == MemberNumber.Max)
        {
            throw new PlacementException($"The cluster has used all {MemberNumber.Max} member numbers.");
        }
    }

    // The result is always a new map, so that Raft commits it. An unchanged one could come from a deposed leader, and name shards that the node has lost.
    private static ShardMap Rejoin(this ShardMap map, Member member)
    {
        ShardMap updated = map.Update(member);
        GroupView group = updated.GroupOf(member.Number);
        return !map.IsSharded ? updated : (group.Primary == member ? updated.AbortMovesOf(group.Number) : updated) with { };
    }

    private static ShardMap AddToGroup(this ShardMap map, MemberNumber member, GroupRequest request)
    {
        if (map.FindGroup(request.Name) is { } existing)
        {
            return map.AddToExisting(member, existing, request.Restored ?? ShardSet.Empty);
        }

        var group = new ShardGroup(new((ushort)(map.LastGroup.Value + 1)), request.Name) { Epoch = 1, ReplicaSet = ReplicaSet.Of(member) };
        ShardMap added = map with { Groups = map.Groups.Add(group), LastGroup = group.Number };
        if (map.LastGroup == default && request is { Name: ShardGroup.FirstName, Restored: null })
        {
            return added with { Owners = map.Owners.With(ShardSet.All, group.Number) };
        }

        ShardSet claimed = (request.Restored ?? (map.LastGroup == default ? ShardSet.All : ShardSet.Empty)).Intersect(map.Owners.ShardsOf(default));
        if (request.HasData && claimed.Count == 0)
        {
            throw new PlacementException(
                $"A node that creates shard group {request.Name} needs an empty data directory, or a restored backup of virtual shards that have no owner.");
        }

        added = added with
        {
            IsSharded = true,
            LabelsDatabases = map.IsSharded ? map.LabelsDatabases : request.LabelsDatabases,
            UnifiesDefault = map.IsSharded ? map.UnifiesDefault : request.UnifiesDefault,
            Owners = map.Owners.With(claimed, group.Number),
        };
        added = map.IsSharded ? added : added.WithFirstPlacement(request.Restored);
        added.RequirePlacement(request.Restored is null ? ShardSet.Empty : claimed, request.Name);
        return request.HasData ? added.CleanUp(group.Number) : added;
    }

    // Until now, one group has had all series, which suits every placement. A restored group has only some.
    private static ShardMap WithFirstPlacement(this ShardMap map, ShardSet? restored)
    {
        ShardMap raised = map.RaiseFormat();
        return raised.Format < ClusterFormat.RowsInOneGroup ? raised : raised with { Rows = restored?.Placement ?? RowPlacement.ByRow };
    }

    private static ShardMap AddToExisting(this ShardMap map, MemberNumber member, ShardGroup group, ShardSet restored)
    {
        if (group.ReplicaSet.Count >= ShardGroup.MaxMembers)
        {
            throw new PlacementException(
                $"Shard group {group.Name} already has {ShardGroup.MaxMembers} members. Name another group with --cluster-group, or remove a member.");
        }

        ShardMap added = map.Replace(group.ReplicaSet.Primary, copies => copies.With(member));
        ShardSet claimed = restored.Intersect(map.Owners.ShardsOf(default));
        map.RequirePlacement(claimed, group.Name);

        // A group that owns nothing has no writes to lose, so its members can resync from the restored node.
        return claimed.Count > 0 && map.Owners.ShardsOf(group.Number).Count == 0
            ? (added with { Owners = map.Owners.With(claimed, group.Number) }).ForcePrimary(member)
            : added;
    }

    private static ShardMap RemoveGroup(GroupView group, bool acceptsLoss)
    {
        if (group.Owned.Count > 0 && !acceptsLoss)
        {
            throw new PlacementException(
                $"Member {group.Primary!.Number.Value} is the last member of shard group {group.Name}, which owns {group.Owned.Count} virtual shards. Move " +
                $"them first: tsdb cluster decommission {group.Name}. If the node is permanently lost, add --accept-loss.");
        }

        ShardMap map = group.Map.AbortMovesOf(group.Number);
        return (map with
        {
            Groups = map.Groups.Remove(group.Group),
            Owners = map.Owners.With(group.Owned, default),
            Moves = map.Moves.RemoveAll(move => move.Driver == group.Number),
        }).WithPlan(map.Plan);
    }
}
