using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Moves;

/// <summary>Proposes the fences and the commit of one move, for its destination. Not thread-safe.</summary>
/// <remarks>
/// The Raft leader lifts a fence that times out, and the source then accepts writes again. So each proposal applies only to the map that it names, and a
/// commit needs the source's last part for the current fence.
/// </remarks>
/// <param name="context">This member.</param>
/// <param name="move">The move's id.</param>
/// <param name="source">The primary of its source.</param>
internal sealed class MoveFence(GroupContext context, uint move, Member source)
{
    private static readonly Backoff Retry = new(TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(32)); // writes wait during each attempt

    private Task<long> _fencing = Task.FromResult(0L);
    private long _proposedAt;
    private int _attempts;

    /// <summary>True while the move follows the source again after a fence.</summary>
    public bool HasTimedOut => _attempts > 0 && _fencing.IsCompleted && context.Map.FindMove(move) is { Phase: MovePhase.Following };

    /// <summary>Reports the end of the copy, and starts a fence if the destination is close behind the source.</summary>
    public async Task FollowAsync(bool isCaughtUp, CancellationToken cancellationToken)
    {
        await AdvanceAsync(MovePhase.Following, cancellationToken).ConfigureAwait(false);
        if (isCaughtUp && (_attempts == 0 || (HasTimedOut && context.Time.GetElapsedTime(_proposedAt) > Retry.After(_attempts))))
        {
            (_attempts, _proposedAt) = (_attempts + 1, context.Time.GetTimestamp());
            _fencing = AdvanceAsync(MovePhase.Fenced, cancellationToken);
        }
    }

    /// <summary>Returns true if the fence that the source saw in a map still stands.</summary>
    public async Task<bool> StandsAsync(long mapVersion) =>
        mapVersion > await _fencing.ConfigureAwait(false) && context.Map.FindMove(move) is { Phase: MovePhase.Fenced };

    /// <summary>Commits the move. Returns false if the fence was lifted first.</summary>
    public async Task<bool> TryCommitAsync(CancellationToken cancellationToken)
    {
        await AdvanceAsync(MovePhase.Committed, cancellationToken).ConfigureAwait(false);
        return context.Map.FindMove(move) is not { IsActive: true };
    }

    // Returns the version of the last map to which the step was proposed.
    private async Task<long> AdvanceAsync(MovePhase phase, CancellationToken cancellationToken)
    {
        long version = 0;
        for (ShardMap map = context.Map; map.FindMove(move)?.Phase == phase - 1; map = context.Map)
        {
            var report = new MoveReport { Move = move, Phase = (uint)phase, MapVersion = version = map.Version };
            ShardMap decided = await context.ReportMoveAsync(report, cancellationToken).ConfigureAwait(false);
            _ = context.PushMapAsync(source, decided.Version); // gossip would lengthen the fence
        }

        return version;
    }
}
