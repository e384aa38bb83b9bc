using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Moves;

/// <summary>The Raft leader's part of the moves: starts them, lifts fences that time out, and aborts stuck moves. Not thread-safe.</summary>
/// <param name="peers">Probes the primaries of all groups.</param>
/// <param name="time">The clock.</param>
internal sealed class MoveScheduler(PeerMonitor peers, TimeProvider time)
{
    private static readonly TimeSpan FenceTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan OutageTimeout = TimeSpan.FromMinutes(1); // the source retains its WAL meanwhile

    private Dictionary<(uint Move, bool IsFenced), long> _stuckSince = [];

    /// <summary>Returns the next map, or the same one.</summary>
    public ShardMap Next(ShardMap map)
    {
        _stuckSince = map.Moves
            .Where(move => move.Phase == MovePhase.Fenced || (move.IsActive && !(IsReady(map.ViewOf(move.From)) && IsReady(map.ViewOf(move.To)))))
            .Select(move => (move.Id, move.Phase == MovePhase.Fenced))
            .ToDictionary(stuck => stuck, stuck => _stuckSince.GetValueOrDefault(stuck, time.GetTimestamp()));
        return _stuckSince.Where(stuck => time.GetElapsedTime(stuck.Value) > (stuck.Key.IsFenced ? FenceTimeout : OutageTimeout))
            .Aggregate(map, (rest, stuck) => stuck.Key.IsFenced ? rest.Unfence(stuck.Key.Move) : rest.Advance(stuck.Key.Move, MovePhase.Aborted))
            .StartMoves(IsReady)
            .RaiseFormat()
            .GatherRows(group => IsReady(group) && peers.StateOf(group.Primary!.Url) is { ShardMismatch: "" });
    }

    // A move begins with a purge of its destination, which may have the only copy of what the source lacks.
    private bool IsReady(GroupView group) =>
        group.Primary is { } primary && peers.StateOf(primary.Url) is { Phase: Phase.Primary, Fault: Fault.None, LacksShards: false };
}
