using System.Net;
using Tsdb.Cluster.Forwarding;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster;

/// <summary>The cluster options of a node.</summary>
public sealed record ClusterOptions
{
    /// <summary>The data directory. Cluster state is stored in its subdirectory <c>cluster</c>.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>The endpoint of the cluster port; port 0 selects a free one.</summary>
    public required IPEndPoint Listen { get; init; }

    /// <summary>The address at which other nodes reach the cluster port, with port 0 for that of <see cref="Listen"/>; null to derive it.</summary>
    public DnsEndPoint? Advertise { get; init; }

    /// <summary>The primary of this standby, as <c>https://HOST:PORT</c>; null if this node is not a standby.</summary>
    public Uri? Follow { get; init; }

    /// <summary>A member of the cluster to join, or null. Used only at the first start.</summary>
    public Uri? Join { get; init; }

    /// <summary>The join token for <see cref="Follow"/> or <see cref="Join"/>. Used only at the first start.</summary>
    public string? Token { get; init; }

    /// <summary>The secret with which this node joins if it has no <see cref="Token"/>, and admits other nodes; null for none.</summary>
    public string? JoinSecret { get; init; }

    /// <summary>The program version that is reported to other nodes.</summary>
    public required string Version { get; init; }

    /// <summary>The transport between nodes; null for sockets.</summary>
    internal INodeNetwork? Network { get; init; }

    /// <summary>The server's shared settings (access tokens and tenants) and usage; null if it has none.</summary>
    public ISettingsHost? Host { get; init; }

    /// <summary>Serves the requests that other nodes forward; null for a node without a server.</summary>
    public IRequestDispatcher? Dispatcher { get; init; }
}
