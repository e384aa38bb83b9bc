using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Repair;

/// <summary>What a verification needs of a data node, local or remote. Failures are <see cref="Grpc.Core.RpcException"/>s.</summary>
internal interface IVerifiedNode
{
    /// <summary>Digests the node's samples, and completes once everything that was digested is replicated.</summary>
    Task<DigestReply> DigestAsync(DigestRequest request, CancellationToken cancellationToken);

    /// <summary>Makes the node request a full resync.</summary>
    Task ResyncAsync(string reason, CancellationToken cancellationToken);
}
