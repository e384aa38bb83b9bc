using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Security;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Server.Clustering;

/// <summary>The role of a running node, for its storage tier. Safe for concurrent use.</summary>
internal sealed class NodeTierRole(NodeRuntime runtime) : ITierRole
{
    private readonly NodeIdentity _identity = runtime.Node.Identity;
    private readonly ClusterMember? _member = runtime.Role as ClusterMember;

    /// <inheritdoc/>
    public string Node => _identity.Id.ToString();

    /// <inheritdoc/>
    public bool IsPrimary => runtime.IsPrimary;

    /// <inheritdoc/>
    public string? UploadObstacle => _member?.Map.Members.FirstOrDefault(other => other.PredatesRelease030) is { } old
        ? $"Uploads need every member on release 0.3.0 or later, but {old.Address} last ran an older one."
        : null;

    /// <inheritdoc/>
    public bool IsRemoved(string node) => NodeId.TryParse(node, out NodeId id) && _identity.IsRemoved(id);
}
