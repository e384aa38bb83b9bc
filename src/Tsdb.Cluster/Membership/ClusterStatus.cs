using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Membership;

/// <summary>The cluster's status as seen by one member.</summary>
/// <param name="MapVersion">The version of that member's latest shard map.</param>
/// <param name="HasMajority">True if a majority of the voters is reachable.</param>
/// <param name="Members">All members: the reporting member first, then by number.</param>
/// <param name="Missing">The problems that need attention, one sentence each.</param>
public sealed record ClusterStatus(long MapVersion, bool HasMajority, IReadOnlyList<MemberStatus> Members, IReadOnlyList<string> Missing)
{
    /// <summary>The shard map, with its groups and moves.</summary>
    internal ShardMap Map { get; init; } = ShardMap.Empty;

    /// <summary>The single points of failure.</summary>
    internal IReadOnlyList<SinglePoint> Risks { get; init; } = [];

    /// <summary>The restarts that changed settings need, as sentences. Not in <see cref="Missing"/>, which must be empty before each restart.</summary>
    internal IReadOnlyList<string> PendingRestarts { get; init; } = [];

    /// <summary>The progress of the moves that their destinations reported, by move id.</summary>
    internal IReadOnlyDictionary<uint, MoveProgress> Progress { get; init; } = new Dictionary<uint, MoveProgress>();
}

/// <summary>The status of one member.</summary>
/// <param name="Number">The member number.</param>
/// <param name="Role">The role: data, witness or gateway.</param>
/// <param name="Zone">The failure domain; empty if not configured.</param>
/// <param name="Leads">The number of virtual shards for which it is the primary.</param>
/// <param name="Copies">The number of virtual shards that it stores.</param>
/// <param name="CopiesInSync">The number of virtual shards for which it is in sync.</param>
/// <param name="IsDrained">True if it is drained until its next start.</param>
/// <param name="Node">The status that it reported, or the reason why it is unreachable.</param>
public sealed record MemberStatus(
    int Number, string Role, string Zone, int Leads, int Copies, int CopiesInSync, bool IsDrained, NodeStatus Node)
{
    /// <summary>True if it is a Raft voter.</summary>
    internal bool IsVoter { get; init; }

    /// <summary>The name of its shard group; null unless it is a data node.</summary>
    internal string? Group { get; init; }

    /// <summary>True if it is the primary of its shard group.</summary>
    internal bool IsPrimary { get; init; }

    /// <summary>True if it is reachable and holds every write that its shard group has acknowledged.</summary>
    internal bool IsInSync { get; init; }

    /// <summary>The cluster-wide settings that take effect at its next start.</summary>
    internal IReadOnlyList<string> PendingSettings { get; init; } = [];
}
