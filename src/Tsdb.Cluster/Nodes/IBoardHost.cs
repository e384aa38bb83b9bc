using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Nodes;

/// <summary>The settings and the tenant usage of the server that a node is part of. Safe for concurrent use.</summary>
public interface IBoardHost
{
    /// <summary>The settings that change while servers run, as they hold here; the same object until they change.</summary>
    IReadOnlyList<ClusterSetting> Settings { get; }

    /// <summary>Lets settings hold here that the cluster, or the followed server, has. Called in the order in which they were decided.</summary>
    void Adopt(IReadOnlyList<ClusterSetting> settings);

    /// <summary>What tenants have used of this server.</summary>
    byte[] ReadUsage();
}
