using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Repair;

/// <summary>A local or remote data node that takes part in a verification. Failures throw <see cref="Grpc.Core.RpcException"/>.</summary>
internal interface IVerifiedNode
{
    /// <summary>Digests the node's samples, and completes once everything that was digested is replicated.</summary>
    Task<DigestReply> DigestAsync(DigestRequest request, CancellationToken cancellationToken);

    /// <summary>Makes the node request a full resync.</summary>
    Task ResyncAsync(string reason, CancellationToken cancellationToken);
}
