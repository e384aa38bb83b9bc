using Tsdb.AspNetCore.Configuration;
using Tsdb.Model.Errors;

namespace Tsdb.AspNetCore.Hosting;

/// <summary>What the endpoints need from a cluster. Safe for concurrent use.</summary>
internal interface IClusterView
{
    /// <summary>The settings, including the committed cluster-wide values.</summary>
    EndpointOptions Options { get; }

    /// <summary>True once the cluster has had a second shard group.</summary>
    bool IsSharded { get; }

    /// <summary>False for a witness or a gateway, which opens no database.</summary>
    bool HasSamples { get; }

    /// <summary>This server's cluster address, as host:port; null for a single server.</summary>
    string? NodeName { get; }

    /// <summary>Why this node is not ready for traffic; null if it is ready.</summary>
    string? UnreadyReason { get; }

    /// <summary>Why local data may lack acknowledged writes; null if it is current. In a sharded cluster each group adds its own warning.</summary>
    string? StaleReason { get; }

    /// <summary>Serves a request with <paramref name="local"/> on the primary or on a node that routes, and forwards it on any other node.</summary>
    /// <exception cref="UnavailableException">There is no primary now, or this server is a standby.</exception>
    Task ServeAtPrimaryAsync(HttpContext context, RequestDelegate local);

    /// <summary>Creates a snapshot of this node of a sharded cluster, and returns its directory.</summary>
    Task<string> SnapshotNodeAsync(bool withHead, bool isForTransfer, CancellationToken cancellationToken);
}
