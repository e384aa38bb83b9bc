using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>A shard group with its members and its virtual shards, as one map has them.</summary>
/// <param name="Map">The map.</param>
/// <param name="Group">One of its groups, or <see cref="ShardGroup.None"/>.</param>
internal sealed record GroupView(ShardMap Map, ShardGroup Group)
{
    public GroupNumber Number => Group.Number;

    public string Name => Group.Name;

    /// <inheritdoc cref="ShardGroup.Epoch"/>
    public uint Epoch => Group.Epoch;

    /// <summary>The primary; null if the group has no members.</summary>
    public Member? Primary => Map.Find(Group.ReplicaSet.Primary);

    /// <summary>The members, ordered by number.</summary>
    public IEnumerable<Member> Members => Map.Members.Where(member => Group.ReplicaSet.Has(member.Number));

    /// <summary>The members other than the primary.</summary>
    public IEnumerable<Member> Replicas => Members.Where(member => member.Number != Group.ReplicaSet.Primary);

    /// <summary>The virtual shards that it owns.</summary>
    public ShardSet Owned => Number == default ? ShardSet.Empty : Map.Owners.ShardsOf(Number);

    /// <summary>Selects the series that it owns.</summary>
    public ShardSet OwnedSeries => Owned.In(Map.Rows);

    /// <summary>The virtual shards whose reads and writes it accepts: those that it owns and that are not fenced.</summary>
    public ShardSet Served =>
        Map.Moves.Where(move => move.From == Number && move.Phase == MovePhase.Fenced).Aggregate(Owned, (served, move) => served.Except(move.Shards));

    /// <summary>The virtual shards of which it should have samples: those that it owns, and those of its moves.</summary>
    public ShardSet Expected => Owned.Union(Map.ShardsOf(move => move.From == Number || move.To == Number));

    /// <summary>Returns true if it accepts a request for some virtual shards, in their placement.</summary>
    public bool Serves(ShardSet shards) => shards.Except(Served).Count == 0 && shards.Placement.Equals(Map.Rows);

    /// <summary>Returns true if a member holds every write that the group has acknowledged.</summary>
    public bool IsInSync(Member member) => Group.ReplicaSet.IsInSync(member.Number);
}
