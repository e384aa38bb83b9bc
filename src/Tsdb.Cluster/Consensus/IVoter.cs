using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Consensus;

/// <summary>A voting member, which can let others vote. Safe for concurrent use.</summary>
internal interface IVoter : IShardMapLog, IAsyncDisposable
{
    /// <summary>The last committed map in this member's Raft log, with its settings. It needs no quorum, and may be outdated.</summary>
    ShardMap Committed { get; }

    /// <summary>Returns true if a member is among the voters.</summary>
    bool IsVoter(string memberAddress);

    /// <summary>Lets a member vote, which has been started and waits. Returns false when it could not be reached.</summary>
    /// <param name="memberAddress">The member's address.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="NotLeadingException">This member does not lead.</exception>
    Task<bool> AddAsync(string memberAddress, CancellationToken cancellationToken);

    /// <summary>Lets a member vote no more. Returns false when it did not.</summary>
    /// <param name="memberAddress">The member's address.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="NotLeadingException">This member does not lead.</exception>
    Task<bool> RemoveAsync(string memberAddress, CancellationToken cancellationToken);

    /// <summary>Lets nobody vote from where no member is: whoever did has moved.</summary>
    /// <param name="memberAddresses">The addresses of all members.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="NotLeadingException">This member does not lead.</exception>
    Task ForgetMovedAsync(IEnumerable<string> memberAddresses, CancellationToken cancellationToken);

    /// <summary>Leaves it to another member to lead, if this one does; completes when one leads.</summary>
    Task ResignAsync(CancellationToken cancellationToken);
}
