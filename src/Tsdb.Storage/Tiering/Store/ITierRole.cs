using Tsdb.Model.Placement;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>What the storage tier needs to know about a node's cluster. Safe for concurrent use.</summary>
internal interface ITierRole
{
    /// <summary>The id of the node.</summary>
    string Node { get; }

    /// <summary>True if the node uploads. The others adopt what it has uploaded.</summary>
    bool IsPrimary { get; }

    /// <summary>The virtual shards of its group; null unless the cluster is sharded.</summary>
    ShardSet? Shards { get; }

    /// <summary>Returns true if a node has been removed from the cluster.</summary>
    bool IsRemoved(string node);
}
