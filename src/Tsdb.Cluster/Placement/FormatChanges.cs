using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Takes a sharded cluster to the newest <see cref="ClusterFormat"/>, and its rows to one group each (docs/decisions/0162).</summary>
internal static class FormatChanges
{
    /// <summary>Raises the format to the newest that all members can read.</summary>
    public static ShardMap RaiseFormat(this ShardMap map) =>
        map.IsSharded && map.Members.Min(member => Releases.FormatOf(member.Version)) is var common && common > map.Format ? map with { Format = common } : map;

    /// <summary>Starts the move for the next pair of groups, or ends the gathering if there is none.</summary>
    /// <param name="map">The map.</param>
    /// <param name="isReady">Returns true if a group has a serving primary, whose data matches the map.</param>
    public static ShardMap GatherRows(this ShardMap map, Func<GroupView, bool> isReady)
    {
        if (!map.IsGathering || !map.IsSettled || map.Owners.ShardsOf(default).Count > 0)
        {
            return map;
        }

        GroupView[] owners = [.. map.Views.Where(group => group.Owned.Count > 0)];
        IEnumerable<(GroupView From, GroupView To)> pairs =
            from source in owners
            from target in owners
            where source != target && !map.Rows.HasGathered(source.Owned, target.Owned)
            select (source, target);

        // The series that remain change their virtual shard within their group, so they need no move.
        return pairs.FirstOrDefault() is not ({ } from, { } to) ? map with { Rows = RowPlacement.ByRow }
            : isReady(from) && isReady(to) ? map.Add(from.Number, to.Number, from.Owned, MovePhase.Copying, to.Owned)
            : map;
    }

    /// <summary>Throws unless a node can read the cluster's format.</summary>
    /// <exception cref="PlacementException">It cannot.</exception>
    public static void RequireFormat(this ShardMap map, Member member)
    {
        if (Releases.FormatOf(member.Version) < map.Format)
        {
            throw new PlacementException($"The node {member.Address} runs release {member.Version}, which cannot read this cluster's format. Upgrade it.");
        }
    }

    /// <summary>Throws unless restored virtual shards have the series that the cluster expects in them.</summary>
    /// <exception cref="PlacementException">They have others.</exception>
    public static void RequirePlacement(this ShardMap map, ShardSet restored, string group)
    {
        if (restored.Count > 0 && !restored.Placement.Equals(map.Rows))
        {
            throw new PlacementException(
                $"The backup of shard group {group} and this cluster are from different sides of the upgrade that moved strings to the group of their row, "
                + "so rows would lack fields. Restore a backup from the same side, or restore all groups from one cluster snapshot.");
        }
    }
}
