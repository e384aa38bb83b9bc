using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Consensus;

/// <summary>A Raft voter, which can also change the set of voters. Safe for concurrent use.</summary>
internal interface IVoter : IShardMapLog, IAsyncDisposable
{
    /// <summary>The last committed map in this member's Raft log, with its settings. It needs no quorum, and may be outdated.</summary>
    ShardMap Committed { get; }

    /// <summary>Returns true if a member is among the voters.</summary>
    bool IsVoter(string memberAddress);

    /// <summary>Adds a running member to the voters. Returns false if it is unreachable.</summary>
    /// <param name="memberAddress">The member's address.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NotRaftLeaderException">This member is not the Raft leader.</exception>
    Task<bool> AddAsync(string memberAddress, CancellationToken cancellationToken);

    /// <summary>Removes a member from the voters. Returns false if it was not a voter.</summary>
    /// <param name="memberAddress">The member's address.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NotRaftLeaderException">This member is not the Raft leader.</exception>
    Task<bool> RemoveAsync(string memberAddress, CancellationToken cancellationToken);

    /// <summary>Removes, one at a time, the voters that have moved or are no longer wanted, except this one.</summary>
    /// <param name="kept">The addresses of the members that should vote.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NotRaftLeaderException">This member is not the Raft leader.</exception>
    Task RemoveOthersAsync(IEnumerable<string> kept, CancellationToken cancellationToken);

    /// <summary>Gives up Raft leadership, if this member has it, and completes when a new leader is known.</summary>
    Task ResignAsync(CancellationToken cancellationToken);
}
