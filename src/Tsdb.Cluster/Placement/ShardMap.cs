using System.Collections.Immutable;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Who belongs to the cluster, and who holds which virtual shard. All that members decide together. Immutable.</summary>
/// <remarks>
/// Changes are pure functions from one map to the next (<see cref="MemberChanges"/>, <see cref="ReplicaChanges"/>), which return the same
/// instance when there is nothing to do. They leave <see cref="Version"/> alone: it is given when a map is decided.
/// </remarks>
internal sealed record ShardMap
{
    /// <summary>Before the first member: no members, no copies, version 0.</summary>
    public static ShardMap Empty { get; } = new();

    /// <summary>Counts the maps that were decided: of two maps the one with the higher version holds.</summary>
    public long Version { get; init; }

    /// <summary>The placement of each virtual shard, by its number.</summary>
    public ImmutableArray<ShardPlacement> Shards { get; init; } = [.. new ShardPlacement[VirtualShard.Count]];

    /// <summary>The members, by their number.</summary>
    public ImmutableArray<Member> Members { get; init; } = [];

    /// <summary>The highest number that a member ever had.</summary>
    public MemberNumber LastNumber { get; init; }

    /// <summary>The data folders of members that were taken out: nobody listens to them any more.</summary>
    public ImmutableArray<Guid> Removed { get; init; } = [];

    /// <summary>What all members are set to, by name. Only those that vote keep it: a <see cref="LatestMap"/> has none, as gossip spreads that one.</summary>
    public ImmutableArray<ClusterSetting> Settings { get; init; } = [];

    /// <summary>The placement of the one replica group, which all virtual shards share.</summary>
    public ShardPlacement Group => Shards[0];

    /// <summary>The primary; null before the first member.</summary>
    public Member? Primary => Find(Group.Copies.Primary);

    /// <summary>The members that hold data, other than the primary.</summary>
    public IEnumerable<Member> Replicas => Members.Where(member => member.Number != Group.Copies.Primary && Group.Copies.Has(member.Number));

    /// <summary>Returns true if a member holds every acknowledged write.</summary>
    public bool IsInSync(Member member) => Group.Copies.IsInSync(member.Number);

    /// <summary>Finds a member; null when there is none of this number.</summary>
    public Member? Find(MemberNumber number) => Members.FirstOrDefault(member => member.Number == number);

    /// <summary>Finds the member that serves a data folder; null when none does.</summary>
    public Member? Find(Guid folderId) => Members.FirstOrDefault(member => member.FolderId == folderId);

    /// <summary>Changes the copies of virtual shards; each that gets others enters its next epoch.</summary>
    /// <param name="change">Given a virtual shard and its copies, returns what they shall be.</param>
    public ShardMap Replace(Func<VirtualShard, ReplicaSet, ReplicaSet> change)
    {
        ImmutableArray<ShardPlacement>.Builder shards = Shards.ToBuilder();
        bool isChanged = false;
        for (int i = 0; i < shards.Count; i++)
        {
            ShardPlacement next = shards[i].With(change(new((ushort)i), shards[i].Copies));
            isChanged |= next != shards[i];
            shards[i] = next;
        }

        return isChanged ? this with { Shards = shards.MoveToImmutable() } : this;
    }

    /// <summary>Counts the virtual shards that each member leads; members that lead none have no entry.</summary>
    public Dictionary<MemberNumber, int> CountPrimaries() =>
        Shards.Where(shard => shard.Copies.Count > 0).CountBy(shard => shard.Copies.Primary).ToDictionary();
}
