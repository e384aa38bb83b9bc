namespace Tsdb.Cluster.Placement;

/// <summary>What the members of a sharded cluster may send and store. It rises once all of them can read the next, and never falls.</summary>
/// <remarks>The values are part of the shard map format.</remarks>
internal enum ClusterFormat : ushort
{
    /// <summary>That of release 0.7.0.</summary>
    First,

    /// <summary>Sets of virtual shards have a placement, and the cluster gathers each row in one shard group.</summary>
    RowsInOneGroup,
}
