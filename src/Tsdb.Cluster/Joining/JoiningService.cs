using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Joining;

/// <summary>Issues certificates to joining nodes.</summary>
internal sealed partial class JoiningService(NodeIdentity identity, IssuedTokens tokens, JoinSecret? secret, TimeProvider time, ILogger log)
    : Protocol.Joining.JoiningBase
{
    /// <inheritdoc/>
    public override Task<ShowAuthorityReply> ShowAuthority(ShowAuthorityRequest request, ServerCallContext context) => Task.FromResult(new ShowAuthorityReply
    {
        Certificate = identity.Authority.Certificate.ExportCertificatePem(),
        Proof = ByteString.CopyFrom(secret?.ProveCluster(identity.Authority.Certificate) ?? []),
    });

    /// <inheritdoc/>
    public override Task<JoinReply> Join(JoinRequest request, ServerCallContext context)
    {
        CertificateRequest signingRequest = Read(request.SigningRequest, out string id);
        bool knowsSecret = secret is not null && CryptographicOperations.FixedTimeEquals(request.Secret.Span, secret.ProveNode(identity.Authority.Certificate));
        if (!knowsSecret && tokens.Redeem(request.Secret.ToByteArray(), request.Nonce) is { } refusal)
        {
            LogRejected(log, context.Peer, refusal);
            throw new RpcException(new Status(StatusCode.PermissionDenied, refusal));
        }

        using X509Certificate2 certificate = identity.Authority.Sign(signingRequest, time.GetUtcNow());
        LogJoined(log, id, context.Peer);
        return Task.FromResult(new JoinReply { Certificate = certificate.ExportCertificatePem(), Authority = identity.Authority.ToPem() });
    }

    private static CertificateRequest Read(string pem, out string id)
    {
        try
        {
            var request = CertificateRequest.LoadSigningRequestPem(pem, HashAlgorithmName.SHA256);
            id = request.SubjectName.Name["CN=".Length..];
            return NodeId.TryParse(id, out _) ? request : throw new CryptographicException("The subject is not a node id.");
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, $"Invalid certificate signing request: {error.Message}"));
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Node {Id} has joined the cluster from {Peer}")]
    private static partial void LogJoined(ILogger logger, string id, string peer);

    [LoggerMessage(2, LogLevel.Warning, "Rejected a join request from {Peer}: {Reason}")]
    private static partial void LogRejected(ILogger logger, string peer, string reason);
}
