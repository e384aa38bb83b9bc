using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;

namespace Tsdb.Cluster.Transport;

/// <summary>Describes why a call to another node failed.</summary>
public static class CallFailure
{
    /// <summary>Returns a sentence for the operator.</summary>
    /// <param name="node">The address that was called.</param>
    /// <param name="failure">The call's error.</param>
    public static string Describe(Uri node, RpcException failure)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(failure);
        return failure.Status.DebugException?.GetBaseException() switch
        {
            SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } =>
                $"Cannot resolve the host name {node.Host}.",
            SocketException reason => $"Cannot connect to {node.Authority}: {reason.Message}.",
            OtherClusterException => $"{node.Authority} belongs to a different cluster.",
            AuthenticationException reason => $"{node.Authority} is not a cluster port: {reason.Message}",
            TimeoutException => $"{node.Authority} does not answer in time.",
            { } reason => $"The connection to {node.Authority} failed: {reason.Message}",
            null when failure.StatusCode == StatusCode.DeadlineExceeded => $"{node.Authority} does not answer in time.",
            null when failure.StatusCode == StatusCode.Unimplemented => $"{node.Authority} is not a cluster port, or runs an older release.",
            null => $"{node.Authority}: {failure.Status.Detail}",
        };
    }
}
