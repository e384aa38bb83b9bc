using System.Collections.Immutable;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>The state that Raft replicates: the members, the shard groups, the owner of each virtual shard, the moves, and the settings. Immutable.</summary>
/// <remarks>
/// Changes are pure functions from one map to the next (<see cref="MemberChanges"/>, <see cref="ReplicaChanges"/>, <see cref="PlanChanges"/>,
/// <see cref="MoveChanges"/>), which return the same instance if nothing changes. They leave <see cref="Version"/> unchanged; it is assigned when a map is
/// proposed.
/// </remarks>
internal sealed record ShardMap
{
    /// <summary>The range of versions that each Raft log has.</summary>
    public const long VersionsPerGeneration = 1_000_000_000;

    /// <summary>The map before the first member joins, with version 0.</summary>
    public static ShardMap Empty { get; } = new();

    /// <summary>Increases by 1 with each committed map.</summary>
    public long Version { get; init; }

    /// <summary>The number of forced recoveries that have started a new Raft log.</summary>
    public long Generation => Version / VersionsPerGeneration;

    /// <summary>The members that should be in the Raft configuration.</summary>
    public IEnumerable<Member> Voters => Members.Where(member => member.IsVoter);

    /// <summary>The members, ordered by number.</summary>
    public ImmutableArray<Member> Members { get; init; } = [];

    /// <summary>The highest member number ever assigned.</summary>
    public MemberNumber LastNumber { get; init; }

    /// <summary>The node ids of removed members, whose certificates are rejected.</summary>
    public ImmutableArray<Guid> Removed { get; init; } = [];

    /// <summary>The cluster-wide settings, ordered by name. Only voters store them: a <see cref="LatestMap"/> omits them because it is gossiped.</summary>
    public ImmutableArray<ClusterSetting> Settings { get; init; } = [];

    /// <summary>False while the first group is the only one that ever existed, and owns every virtual shard. Never reset.</summary>
    public bool IsSharded { get; init; }

    /// <summary>In a sharded cluster: whether samples get the db label by default. Otherwise that depends on the age of the data directory.</summary>
    public bool LabelsDatabases { get; init; }

    /// <summary>In a sharded cluster: whether the default database is stored without that label. It overrides the file UNIFIED of a newer group.</summary>
    public bool UnifiesDefault { get; init; }

    /// <summary>What the members of a sharded cluster may send and store.</summary>
    public ClusterFormat Format { get; init; }

    /// <summary>Which series each virtual shard has.</summary>
    public RowPlacement Rows { get; init; } = RowPlacement.BySeries;

    /// <summary>True from the upgrade of the last member until each row is in one group.</summary>
    public bool IsGathering => Format >= ClusterFormat.RowsInOneGroup && !Rows.IsByRow;

    /// <summary>The shard groups, ordered by number. Each has at least one member.</summary>
    public ImmutableArray<ShardGroup> Groups { get; init; } = [];

    /// <summary>The highest group number ever assigned.</summary>
    public GroupNumber LastGroup { get; init; }

    /// <summary>The owner of each virtual shard.</summary>
    public ShardAssignment Owners { get; init; } = ShardAssignment.Empty;

    /// <summary>The target of each virtual shard that has yet to reach it.</summary>
    public ShardAssignment Plan { get; init; } = ShardAssignment.Empty;

    /// <summary>The moves, ordered by id.</summary>
    public ImmutableArray<ShardMove> Moves { get; init; } = [];

    /// <summary>The highest move id ever assigned.</summary>
    public uint LastMove { get; init; }

    /// <summary>The version of the last map that canceled a plan; 0 if none has.</summary>
    public long CanceledVersion { get; init; }

    /// <summary>True if no move is planned or unfinished.</summary>
    public bool IsSettled => Moves.IsEmpty && Plan.Parts is [{ Group.Value: 0 }];

    /// <summary>The views of all groups.</summary>
    public IEnumerable<GroupView> Views => Groups.Select(group => new GroupView(this, group));

    /// <summary>The owner of virtual shard 0, or else the first group. Its primary does the work that needs a single place in the cluster.</summary>
    public GroupView Home => ViewOf(Owners[default] is { Value: > 0 } owner ? owner : Groups.FirstOrDefault()?.Number ?? default);

    /// <summary>Returns the version of a map that is committed after this one. The first map of a Raft log sets its generation.</summary>
    public long VersionOfSuccessor(ShardMap next) => (Version == 0 ? next.Generation * VersionsPerGeneration : Version) + 1;

    /// <summary>Finds a member by number, or returns null.</summary>
    public Member? Find(MemberNumber number) => Members.FirstOrDefault(member => member.Number == number);

    /// <summary>Finds a member by node id, or returns null.</summary>
    public Member? Find(Guid nodeId) => Members.FirstOrDefault(member => member.Id == nodeId);

    /// <summary>Finds a group by name, or returns null.</summary>
    public ShardGroup? FindGroup(string name) => Groups.FirstOrDefault(group => group.Name == name);

    /// <summary>Finds a move by id, or returns null.</summary>
    public ShardMove? FindMove(uint id) => Moves.FirstOrDefault(move => move.Id == id);

    /// <summary>Returns the virtual shards of some moves.</summary>
    public ShardSet ShardsOf(Func<ShardMove, bool> isIncluded) => Moves.Where(isIncluded).Aggregate(ShardSet.Empty, (all, move) => all.Union(move.Shards));

    /// <summary>Selects the series that a move copies, among those of its source.</summary>
    public ShardSet SeriesOf(ShardMove move) => move.RowShards is { } rows ? rows.In(Rows.Gather(move.Shards, rows)) : move.Shards.In(Rows);

    /// <summary>Returns true if the destination of a move has become the owner of its series.</summary>
    public bool HasCommitted(ShardMove move) =>
        move.RowShards is { } rows ? Rows.HasGathered(move.Shards, rows) : Owners.ShardsOf(move.To).Overlaps(move.Shards);

    /// <summary>Returns the view of a group, which is empty if there is no such group.</summary>
    public GroupView ViewOf(GroupNumber number) => new(this, Groups.FirstOrDefault(group => group.Number == number) ?? ShardGroup.None);

    /// <summary>Returns the view of a member's group, which is empty unless it is a data node.</summary>
    public GroupView GroupOf(MemberNumber member) => new(this, Groups.FirstOrDefault(group => group.ReplicaSet.Has(member)) ?? ShardGroup.None);

    /// <summary>Replaces a group by a changed one with the same number.</summary>
    public ShardMap With(ShardGroup changed) =>
        Groups.Contains(changed) ? this : this with { Groups = [.. Groups.Select(group => group.Number == changed.Number ? changed : group)] };
}
