using Tsdb.Model.Placement;

namespace Tsdb.Storage.Tiering;

/// <summary>The arguments of <c>tsdb tier recover</c>.</summary>
/// <param name="Holders">Ids of holders, or <see cref="TierInventory.UnaccountedName"/>; none for this directory's current and former holders.</param>
internal sealed record RecoveryRequest(params IReadOnlyList<string> Holders)
{
    /// <summary>True to adopt released blocks too, which undoes their deletion or expiry.</summary>
    public bool IncludesReleased { get; init; }

    /// <summary>True to report without adopting.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The virtual shards of this node's group; null unless the cluster is sharded.</summary>
    public ShardSet? Shards { get; init; }
}
