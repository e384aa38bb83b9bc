using System.Net;
using Tsdb.Cluster.Forwarding;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster;

/// <summary>How a server takes part in a cluster.</summary>
public sealed record ClusterOptions
{
    /// <summary>The server's data folder; the cluster's files lie in <c>cluster</c> in it.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Where other nodes reach this one; port 0 takes a free one.</summary>
    public required IPEndPoint Listen { get; init; }

    /// <summary>The node to follow, <c>https://HOST:PORT</c>; null for a node that takes writes itself.</summary>
    public Uri? Follow { get; init; }

    /// <summary>A node of the cluster to join without following it; null for none. Only the first start needs it.</summary>
    public Uri? Join { get; init; }

    /// <summary>Lets this node join the cluster of the one it follows or joins. Only the first start needs it.</summary>
    public string? Token { get; init; }

    /// <summary>The program's version, for others to see.</summary>
    public required string Version { get; init; }

    /// <summary>Carries the calls of nodes to each other; null for connections over sockets.</summary>
    internal INodeNetwork? Network { get; init; }

    /// <summary>The server, as far as its tokens and tenants concern the others; null for none.</summary>
    public IBoardHost? Host { get; init; }

    /// <summary>Serves the requests that other nodes forward; null for a node without a server.</summary>
    public IRequestDispatcher? Dispatcher { get; init; }
}
