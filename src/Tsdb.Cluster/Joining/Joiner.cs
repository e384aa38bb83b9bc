using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Joining;

/// <summary>Makes a server a node of a cluster that exists, by a token of it.</summary>
/// <param name="node">The node that made the token.</param>
/// <param name="token">The token.</param>
/// <param name="time">The clock.</param>
internal sealed class Joiner(Uri node, JoinToken token, TimeProvider time)
{
    private const int MaxConnectAttempts = 4;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(60); // long, because a token that was sent cannot be sent again

    /// <summary>Asks for a certificate.</summary>
    /// <returns>The authority of the cluster, and the certificate with its key.</returns>
    /// <exception cref="ClusterException">It cannot be had; the message says why.</exception>
    public async Task<(ClusterAuthority Authority, X509Certificate2 Certificate)> JoinAsync(CancellationToken cancellationToken)
    {
        try
        {
            using X509Certificate2 authority = await FindAuthorityAsync(cancellationToken).ConfigureAwait(false);
            using ECDsa key = Certificates.CreateKey();
            var request = new JoinRequest
            {
                Secret = UnsafeByteOperations.UnsafeWrap(token.Secret),
                SigningRequest = Certificates.Request(NodeId.Create().ToString(), key).CreateSigningRequestPem(),
            };
            JoinReply reply = await CallAsync(
                peer => Certificates.IsSigned(peer, authority, time.GetUtcNow()),
                (client, options) => client.JoinAsync(request, options),
                cancellationToken).ConfigureAwait(false);
            using var certificate = X509Certificate2.CreateFromPem(reply.Certificate);
            return (ClusterAuthority.FromPem(reply.Authority), Certificates.WithKey(certificate, key));
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.PermissionDenied)
        {
            throw new ClusterException($"{node.Authority} refuses the token: {refusal.Status.Detail} {JoinToken.WhereFrom}", refusal);
        }
        catch (RpcException failure)
        {
            throw new ClusterException(CallFailure.Describe(node, failure), failure);
        }
        catch (CryptographicException failure)
        {
            throw new ClusterException($"{node.Authority} answers with a certificate that cannot be used: {failure.Message}", failure);
        }
    }

    // Nothing of this node is told before the other side has shown an authority that the token names, and then proved to be of its cluster.
    private async Task<X509Certificate2> FindAuthorityAsync(CancellationToken cancellationToken)
    {
        ShowAuthorityReply reply = await CallAsync(
            _ => true, (client, options) => client.ShowAuthorityAsync(new ShowAuthorityRequest(), options), cancellationToken).ConfigureAwait(false);
        var authority = X509Certificate2.CreateFromPem(reply.Certificate);
        return token.IsOf(authority) ? authority : throw new ClusterException(
            $"The token is of another cluster than {node.Authority}. {JoinToken.WhereFrom}");
    }

    private async Task<TReply> CallAsync<TReply>(
        Predicate<X509Certificate2> mayAnswer,
        Func<Protocol.Joining.JoiningClient, CallOptions, AsyncUnaryCall<TReply>> call,
        CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            using GrpcChannel channel = ClusterChannels.Open(node, mayAnswer);
            var options = new CallOptions(deadline: (time.GetUtcNow() + CallTimeout).UtcDateTime, cancellationToken: cancellationToken);
            try
            {
                return await call(new Protocol.Joining.JoiningClient(channel), options).ResponseAsync.ConfigureAwait(false);
            }
            catch (RpcException failure) when (attempt < MaxConnectAttempts && failure.Status.DebugException?.GetBaseException() is TimeoutException)
            {
                // Nothing was sent yet. On a busy machine the first TLS handshake of two new processes can outlast the connect timeout.
            }
        }
    }
}
