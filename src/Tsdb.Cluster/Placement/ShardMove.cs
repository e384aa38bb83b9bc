using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>A move of virtual shards between two groups. A group stores samples of shards that it does not own only while a move names it.</summary>
/// <param name="Id">Its id, which is never reused.</param>
/// <param name="From">The source; none for a cleanup, in which a group deletes the shards that it does not own, and accepts the others as they are.</param>
/// <param name="To">The destination.</param>
/// <param name="Shards">The virtual shards.</param>
/// <param name="Phase">Its phase.</param>
internal sealed record ShardMove(uint Id, GroupNumber From, GroupNumber To, ShardSet Shards, MovePhase Phase)
{
    /// <summary>If set, the virtual shards stay, and only the series move whose rows are in these others.</summary>
    public ShardSet? RowShards { get; init; }

    /// <summary>True if it has <see cref="RowShards"/>.</summary>
    public bool Gathers => RowShards is not null;

    /// <summary>True until it is committed or aborted.</summary>
    public bool IsActive => Phase < MovePhase.Committed;

    /// <summary>The group whose primary takes the next step.</summary>
    public GroupNumber Driver => Phase == MovePhase.Committed ? From : To;
}
