using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Joining;

/// <summary>Obtains a node certificate from an existing cluster in exchange for a join token, or for proof of the join secret.</summary>
/// <param name="node">The node that issued the token, or has the secret.</param>
/// <param name="token">The join token; null to use the secret.</param>
/// <param name="secret">The join secret; required without a token.</param>
/// <param name="time">The clock.</param>
internal sealed class Joiner(Uri node, JoinToken? token, JoinSecret? secret, TimeProvider time)
{
    private const int MaxConnectAttempts = 4;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(60); // long, because a token that was sent cannot be sent again
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>Identifies the attempts of one node; empty if it makes only one.</summary>
    public string Nonce { get; init; } = "";

    /// <summary>Called once with the reason, if it has to wait for the node to start.</summary>
    public Action<string> OnWaiting { get; init; } = _ => { };

    /// <summary>Requests a certificate.</summary>
    /// <returns>The cluster's CA, and the node certificate with its private key.</returns>
    /// <exception cref="ClusterException">The request failed; the message gives the reason.</exception>
    public async Task<(ClusterAuthority Authority, X509Certificate2 Certificate)> JoinAsync(CancellationToken cancellationToken)
    {
        try
        {
            using X509Certificate2 authority = await FindAuthorityAsync(cancellationToken).ConfigureAwait(false);
            using ECDsa key = Certificates.CreateKey();
            var request = new JoinRequest
            {
                Secret = UnsafeByteOperations.UnsafeWrap(token?.Secret ?? secret!.ProveNode(authority)),
                SigningRequest = Certificates.Request(NodeId.Create().ToString(), key).CreateSigningRequestPem(),
                Nonce = Nonce,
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
            throw new ClusterException($"{node.Authority} rejected the join token: {refusal.Status.Detail} {JoinToken.Remedy}", refusal);
        }
        catch (RpcException failure)
        {
            throw new ClusterException(CallFailure.Describe(node, failure), failure);
        }
        catch (CryptographicException failure)
        {
            throw new ClusterException($"{node.Authority} returned an invalid certificate: {failure.Message}", failure);
        }
    }

    // The credential is sent only after the peer has presented the CA that it vouches for, and a certificate signed by it.
    private async Task<X509Certificate2> FindAuthorityAsync(CancellationToken cancellationToken)
    {
        ShowAuthorityReply reply = await ReachAsync(cancellationToken).ConfigureAwait(false);
        var authority = X509Certificate2.CreateFromPem(reply.Certificate);
        if (token is null)
        {
            return CryptographicOperations.FixedTimeEquals(reply.Proof.Span, secret!.ProveCluster(authority)) ? authority : throw new ClusterException(
                $"{node.Authority} has {(reply.Proof.IsEmpty ? "no" : "a different")} join secret. Start both nodes with the same --cluster-join-secret.");
        }

        return token.IsFor(authority) ? authority : throw new ClusterException(
            $"The join token is for a different cluster than that of {node.Authority}. {JoinToken.Remedy}");
    }

    // Nodes that share a secret may start together. A token shows that its node has run already, so there a failure is more likely a wrong address.
    private async Task<ShowAuthorityReply> ReachAsync(CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            try
            {
                return await CallAsync(_ => true, (client, options) => client.ShowAuthorityAsync(new ShowAuthorityRequest(), options), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (RpcException failure) when (token is null && time.GetElapsedTime(started) < StartTimeout
                && failure.Status.DebugException?.GetBaseException() is SocketException or TimeoutException)
            {
                if (isFirst)
                {
                    OnWaiting(CallFailure.Describe(node, failure));
                }

                await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<TReply> CallAsync<TReply>(
        Predicate<X509Certificate2> isTrusted,
        Func<Protocol.Joining.JoiningClient, CallOptions, AsyncUnaryCall<TReply>> call,
        CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            using GrpcChannel channel = ClusterChannels.Open(node, isTrusted);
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
