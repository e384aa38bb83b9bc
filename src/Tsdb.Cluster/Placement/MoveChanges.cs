using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>The decisions of the saga that moves virtual shards. A commit and an abort change the same map, so only one of them takes effect.</summary>
internal static class MoveChanges
{
    private const int MaxShardsPerMove = 128; // bounds the work that an abort discards

    /// <summary>Starts the next moves of the plan. A group is the source of one active move at a time, and the destination of one.</summary>
    /// <param name="map">The map.</param>
    /// <param name="isReady">Returns true if a group has a serving primary.</param>
    public static ShardMap StartMoves(this ShardMap map, Func<GroupView, bool> isReady)
    {
        // A move that gathers rows changes the placement, which the other moves rely on.
        foreach ((GroupNumber from, GroupNumber to, ShardSet planned) in map.Moves.Any(move => move.Gathers) ? [] : map.ListPlanned())
        {
            ShardSet free = map.Moves.Aggregate(planned, (rest, move) => rest.Except(move.Shards));
            if (free.Count > 0 && !map.Moves.Any(move => move.IsActive && (move.From == from || move.To == to))
                && isReady(map.ViewOf(from)) && isReady(map.ViewOf(to)))
            {
                map = map.Add(from, to, ShardSet.Of(free.Shards.Take(MaxShardsPerMove)), MovePhase.Copying);
            }
        }

        return map;
    }

    /// <summary>Advances an active move to its next phase, or aborts it. The commit changes the owner of its series.</summary>
    public static ShardMap Advance(this ShardMap map, uint id, MovePhase phase)
    {
        if (map.FindMove(id) is not { IsActive: true } move || (phase != MovePhase.Aborted && phase != move.Phase + 1))
        {
            return map;
        }

        ShardMap advanced = (phase, move.Gathers) switch
        {
            (MovePhase.Committed, true) => map with { Rows = map.SeriesOf(move).Placement },
            (MovePhase.Committed, false) => map with { Owners = map.Owners.With(move.Shards, move.To) },
            _ => map,
        };
        return (advanced with { Moves = map.Moves.Replace(move, move with { Phase = phase }) }).WithPlan(map.Plan);
    }

    /// <summary>Lifts the fence of a move, whose destination keeps its copy and follows the source again.</summary>
    public static ShardMap Unfence(this ShardMap map, uint id) =>
        map.FindMove(id) is not { Phase: MovePhase.Fenced } move ? map
        : map with { Moves = map.Moves.Replace(move, move with { Phase = MovePhase.Following }) };

    /// <summary>Removes a committed or aborted move, whose leftover copy has been deleted.</summary>
    public static ShardMap FinishMove(this ShardMap map, uint id) =>
        map.FindMove(id) is { IsActive: false } move ? map with { Moves = map.Moves.Remove(move) } : map;

    /// <summary>Aborts the active moves from and to a group. The plan retries them.</summary>
    public static ShardMap AbortMovesOf(this ShardMap map, GroupNumber group) =>
        map.Moves.Where(move => move.From == group || move.To == group).Aggregate(map, (rest, move) => rest.Advance(move.Id, MovePhase.Aborted));

    /// <summary>Makes a group of a sharded cluster delete the samples of all virtual shards that it does not own.</summary>
    public static ShardMap CleanUp(this ShardMap map, GroupNumber group) =>
        map.IsSharded && group != default && ShardSet.All.Except(map.Owners.ShardsOf(group)) is { Count: > 0 } others
            ? map.AbortMovesOf(group).Add(from: default, group, others, MovePhase.Aborted)
            : map;

    /// <summary>Makes every group of a sharded cluster adjust its data to the map, in the virtual shards that are not being moved.</summary>
    public static ShardMap AcceptLoss(this ShardMap map) => map.IsSharded && ShardSet.All.Except(map.ShardsOf(_ => true)) is { Count: > 0 } idle
        ? map.Groups.Aggregate(map, (rest, group) => rest.Add(from: default, group.Number, idle, MovePhase.Aborted))
        : map;

    /// <summary>Adds a move with the next id.</summary>
    public static ShardMap Add(this ShardMap map, GroupNumber from, GroupNumber to, ShardSet shards, MovePhase phase, ShardSet? rowShards = null) =>
        map with { Moves = map.Moves.Add(new ShardMove(map.LastMove + 1, from, to, shards, phase) { RowShards = rowShards }), LastMove = map.LastMove + 1 };
}
