using Tsdb.Cluster.Security;
using Tsdb.Model.Placement;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Server.Clustering;

/// <summary>The role of a running node, for its storage tier. Safe for concurrent use.</summary>
internal sealed class NodeTierRole(NodeRuntime runtime) : ITierRole
{
    private readonly NodeIdentity _identity = runtime.Node.Identity;

    /// <inheritdoc/>
    public string Node => _identity.Id.ToString();

    /// <inheritdoc/>
    public bool IsPrimary => runtime.IsPrimary;

    /// <inheritdoc/>
    public ShardSet? Shards => runtime.Router?.OwnedShards;

    /// <inheritdoc/>
    public bool IsRemoved(string node) => NodeId.TryParse(node, out NodeId id) && _identity.IsRemoved(id);
}
