using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Nodes;

/// <summary>The last known status of each node that this one has been in contact with since it started. Safe for concurrent use.</summary>
/// <param name="local">This node.</param>
/// <param name="time">The clock.</param>
public sealed class KnownNodes(LocalNode local, TimeProvider time)
{
    private readonly Lock _gate = new(); // guards the list
    private readonly List<NodeStatus> _others = [];

    /// <summary>Lists all known nodes, starting with this one.</summary>
    public IReadOnlyList<NodeStatus> List()
    {
        lock (_gate)
        {
            return [NodeStatus.Of(local.Describe(), time.GetUtcNow()), .. _others];
        }
    }

    /// <summary>Records the status that a node reported.</summary>
    /// <param name="node">The reported status.</param>
    /// <param name="calledAt">The address at which it was called; null if it was the caller.</param>
    internal void RecordStatus(Node node, Uri? calledAt = null)
    {
        NodeStatus status = NodeStatus.Of(node, time.GetUtcNow());
        Replace(
            other => other.Id == node.Id || other.ClusterAddress == calledAt?.ToString(),
            _ => calledAt is null ? status : status with { ClusterAddress = calledAt.ToString() });
    }

    /// <summary>Records a failed call to a node.</summary>
    internal void RecordFailure(Uri calledAt, string reason) => Replace(
        other => other.ClusterAddress == calledAt.ToString(),
        known => (known ?? new NodeStatus { ClusterAddress = calledAt.ToString() }) with { Trouble = reason });

    private void Replace(Predicate<NodeStatus> isSame, Func<NodeStatus?, NodeStatus> change)
    {
        lock (_gate)
        {
            NodeStatus changed = change(_others.Find(isSame));
            _others.RemoveAll(isSame);
            _others.Add(changed);
        }
    }
}
