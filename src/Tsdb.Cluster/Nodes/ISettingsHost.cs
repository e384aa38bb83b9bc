using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Nodes;

/// <summary>The settings and the usage of the server that a node is part of. Safe for concurrent use.</summary>
public interface ISettingsHost
{
    /// <summary>The current run-time settings. The same instance is returned until they change.</summary>
    IReadOnlyList<ClusterSetting> Settings { get; }

    /// <summary>Applies settings from the cluster, or from a standby's primary. Called in commit order.</summary>
    void Adopt(IReadOnlyList<ClusterSetting> settings);

    /// <summary>Returns this server's serialized tenant usage.</summary>
    byte[] ReadUsage();

    /// <summary>Returns this server's serialized use of access tokens.</summary>
    byte[] ReadTokenUse();
}
