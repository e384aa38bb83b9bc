using Tsdb.Model.Placement;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>Makes an engine a node of a cluster, as far as its tier can tell.</summary>
internal sealed record Role(string Node) : ITierRole
{
    public bool IsPrimary { get; init; }

    public ShardSet? Shards { get; init; }

    public string? Removed { get; set; }

    public bool IsRemoved(string node) => node == Removed;
}
