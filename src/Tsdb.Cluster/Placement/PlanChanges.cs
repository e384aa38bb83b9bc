using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>The operator's changes of the plan. Active moves continue, except after <see cref="Cancel"/>.</summary>
internal static class PlanChanges
{
    /// <summary>Lists the virtual shards that have yet to move, by owner and target.</summary>
    public static IEnumerable<(GroupNumber From, GroupNumber To, ShardSet Shards)> ListPlanned(this ShardMap map) =>
        from target in map.Plan.Parts
        where target.Group != default
        from owner in map.Owners.Parts
        where owner.Group != target.Group && owner.Shards.Overlaps(target.Shards)
        select (owner.Group, target.Group, owner.Shards.Intersect(target.Shards));

    /// <summary>Replaces the plan by one that gives all groups equal shares, with the fewest moves.</summary>
    /// <param name="map">The map.</param>
    /// <param name="acceptsLoss">True to continue without the samples of the virtual shards that have no owner, or that their owner lacks.</param>
    /// <exception cref="PlacementException">Some virtual shards have no owner.</exception>
    public static ShardMap Rebalance(this ShardMap map, bool acceptsLoss)
    {
        ShardSet unowned = map.Owners.ShardsOf(default);
        if (unowned.Count > 0 && (!acceptsLoss || map.Moves.Any(move => move.Shards.Overlaps(unowned))))
        {
            throw new PlacementException(acceptsLoss
                ? "The copies of an earlier move are being deleted; retry when tsdb cluster status shows no moves."
                : $"The virtual shards {unowned} have no owner. Restore their backup, or add --accept-loss to continue without their samples.");
        }

        ShardAssignment current = map.Moves.Where(move => move is { IsActive: true, Gathers: false })
            .Aggregate(map.Owners, (owners, move) => owners.With(move.Shards, move.To));
        ShardAssignment targets = Balancer.Equalize(current, EligibleGroups(map));
        map = acceptsLoss ? map.AcceptLoss() : map;
        return (unowned.Count == 0 ? map : map with { Owners = map.Owners.Select((shard, owner) => owner == default ? targets[shard] : owner) })
            .WithPlan(targets);
    }

    /// <summary>Adds virtual shards to the plan. Their target is no longer decommissioned.</summary>
    /// <exception cref="PlacementException">The group does not exist, or some of the shards have no owner.</exception>
    public static ShardMap PlanMove(this ShardMap map, ShardSet shards, string target)
    {
        ShardGroup group = Require(map, target);
        return shards.Intersect(map.Owners.ShardsOf(default)) is { Count: > 0 } unowned
            ? throw new PlacementException($"The virtual shards {unowned} have no owner. Restore their backup, or run tsdb cluster rebalance --accept-loss.")
            : map.With(group with { IsDecommissioned = false }).WithPlan(map.Plan.With(shards, group.Number));
    }

    /// <summary>Plans to move all virtual shards of a group to the groups that have the fewest, and excludes it from rebalancing.</summary>
    /// <exception cref="PlacementException">The group does not exist, or no other group can take its shards.</exception>
    public static ShardMap Decommission(this ShardMap map, string name)
    {
        ShardGroup group = Require(map, name);
        ShardMap marked = map.With(group with { IsDecommissioned = true });
        ShardAssignment targets = map.Plan.Select((shard, target) => target == default ? map.Owners[shard] : target);
        return marked.WithPlan(Balancer.Distribute(targets, targets.ShardsOf(group.Number), EligibleGroups(marked)));
    }

    /// <summary>Drops the plan, and aborts the active moves. A group that keeps virtual shards is no longer decommissioned.</summary>
    public static ShardMap Cancel(this ShardMap map) => map.ListPlanned().Any() || map.Moves.Any(move => move.IsActive)
        || map.Views.Any(view => view.Group.IsDecommissioned && view.Owned.Count > 0) // its plan is gone if the target group has left
        ? map.Moves.Aggregate(map, (rest, move) => rest.Advance(move.Id, MovePhase.Aborted)) with
        {
            Plan = ShardAssignment.Empty,
            Groups = [.. map.Views.Select(view => view.Owned.Count > 0 ? view.Group with { IsDecommissioned = false } : view.Group)],
            CanceledVersion = map.Version + 1,
        }
        : map;

    /// <summary>Sets the plan, without the virtual shards that have reached their target or cannot reach it.</summary>
    public static ShardMap WithPlan(this ShardMap map, ShardAssignment targets)
    {
        ShardSet moving = map.ShardsOf(move => move.IsActive);
        HashSet<GroupNumber> groups = [.. map.Groups.Select(group => group.Number)];
        ShardAssignment plan = map.Plan.Select((shard, _) =>
            groups.Contains(targets[shard]) && map.Owners[shard] != default && (targets[shard] != map.Owners[shard] || moving.Contains(shard))
                ? targets[shard]
                : default);
        return plan == map.Plan ? map : map with { Plan = plan };
    }

    private static GroupNumber[] EligibleGroups(ShardMap map) =>
        map.Groups.Where(group => !group.IsDecommissioned).Select(group => group.Number).ToArray() is { Length: > 0 } eligible
            ? eligible
            : throw new PlacementException("No shard group would be left to own the virtual shards. Add one with --cluster-group.");

    private static ShardGroup Require(ShardMap map, string name) => map.FindGroup(name)
        ?? throw new PlacementException($"Unknown shard group {name}; the groups are {string.Join(", ", map.Groups.Select(group => group.Name))}.");
}
