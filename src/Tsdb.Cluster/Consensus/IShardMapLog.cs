using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Consensus;

/// <summary>The sequence of shard maps that the voters commit through Raft. Safe for concurrent use.</summary>
/// <remarks>Committed maps reach the <see cref="LatestMap"/> of each voter in order; other members learn them by gossip.</remarks>
internal interface IShardMapLog
{
    /// <summary>The Raft leader; null while none is known.</summary>
    MemberNumber? Leader { get; }

    /// <summary>Canceled when this member loses Raft leadership, or already canceled if it is not the leader.</summary>
    CancellationToken LeadershipToken { get; }

    /// <summary>Proposes the next map, and returns it once it is committed, that is, durable on a majority of the voters.</summary>
    /// <param name="change">
    /// Derives the next map from the latest one; called again after a conflict. If it returns its argument, that map is returned without contacting a quorum,
    /// so a leader that was just deposed may return a stale map.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the map may still be committed.</param>
    /// <exception cref="NotRaftLeaderException">
    /// This member is not the Raft leader. If it lost leadership during the call, the map may still be committed.
    /// </exception>
    Task<ShardMap> ProposeAsync(Func<ShardMap, ShardMap> change, CancellationToken cancellationToken);
}
