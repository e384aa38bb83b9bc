using System.Collections.Immutable;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>The state that Raft replicates: the members, the replicas of each virtual shard, and the settings. Immutable.</summary>
/// <remarks>
/// Changes are pure functions from one map to the next (<see cref="MemberChanges"/>, <see cref="ReplicaChanges"/>), which return the same instance if nothing
/// changes. They leave <see cref="Version"/> unchanged; it is assigned when a map is proposed.
/// </remarks>
internal sealed record ShardMap
{
    /// <summary>The map before the first member joins, with version 0.</summary>
    public static ShardMap Empty { get; } = new();

    /// <summary>Increases by 1 with each committed map.</summary>
    public long Version { get; init; }

    /// <summary>The placement of each virtual shard, by its number.</summary>
    public ImmutableArray<ShardPlacement> Shards { get; init; } = [.. new ShardPlacement[VirtualShard.Count]];

    /// <summary>The members, ordered by number.</summary>
    public ImmutableArray<Member> Members { get; init; } = [];

    /// <summary>The highest member number ever assigned.</summary>
    public MemberNumber LastNumber { get; init; }

    /// <summary>The node ids of removed members, whose certificates are rejected.</summary>
    public ImmutableArray<Guid> Removed { get; init; } = [];

    /// <summary>The cluster-wide settings, ordered by name. Only voters store them: a <see cref="LatestMap"/> omits them because it is gossiped.</summary>
    public ImmutableArray<ClusterSetting> Settings { get; init; } = [];

    /// <summary>The placement of the one replica group, which all virtual shards share.</summary>
    public ShardPlacement Group => Shards[0];

    /// <summary>The primary; null before the first member.</summary>
    public Member? Primary => Find(Group.ReplicaSet.Primary);

    /// <summary>The members that hold data, other than the primary.</summary>
    public IEnumerable<Member> Replicas => Members.Where(member => member.Number != Group.ReplicaSet.Primary && Group.ReplicaSet.Has(member.Number));

    /// <summary>Returns true if a member holds every acknowledged write.</summary>
    public bool IsInSync(Member member) => Group.ReplicaSet.IsInSync(member.Number);

    /// <summary>Finds a member by number, or returns null.</summary>
    public Member? Find(MemberNumber number) => Members.FirstOrDefault(member => member.Number == number);

    /// <summary>Finds a member by node id, or returns null.</summary>
    public Member? Find(Guid nodeId) => Members.FirstOrDefault(member => member.Id == nodeId);

    /// <summary>Changes the replica sets of virtual shards, and increments the epoch of each one that changes.</summary>
    /// <param name="change">Returns the new replica set of a virtual shard.</param>
    public ShardMap Replace(Func<VirtualShard, ReplicaSet, ReplicaSet> change)
    {
        ImmutableArray<ShardPlacement>.Builder shards = Shards.ToBuilder();
        bool isChanged = false;
        for (int i = 0; i < shards.Count; i++)
        {
            ShardPlacement next = shards[i].With(change(new((ushort)i), shards[i].ReplicaSet));
            isChanged |= next != shards[i];
            shards[i] = next;
        }

        return isChanged ? this with { Shards = shards.MoveToImmutable() } : this;
    }

    /// <summary>Counts the virtual shards of each primary. Other members have no entry.</summary>
    public Dictionary<MemberNumber, int> CountPrimaries() =>
        Shards.Where(shard => shard.ReplicaSet.Count > 0).CountBy(shard => shard.ReplicaSet.Primary).ToDictionary();
}
