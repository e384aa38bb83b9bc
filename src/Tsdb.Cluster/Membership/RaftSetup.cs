using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Membership;

/// <summary>Configures a node's Raft voter: on the port after the cluster port, with mutual TLS.</summary>
internal static class RaftSetup
{
    /// <summary>Creates the voter's options.</summary>
    /// <param name="node">This node, which has started.</param>
    /// <param name="folder">The directory of the Raft log.</param>
    /// <param name="isFounder">True for the founding member.</param>
    /// <param name="fence">Notified when a Raft peer of any cluster connects, before either side is authenticated.</param>
    /// <param name="logging">The logger factory.</param>
    public static VoterOptions CreateOptions(ClusterNode node, string folder, bool isFounder, FounderFence fence, ILoggerFactory logging)
    {
        return new VoterOptions
        {
            DirectoryPath = folder,
            MemberAddress = node.Local.ClusterAddress!.Authority,
            Listen = new IPEndPoint(IPAddress.Parse(node.Listener.Address.Host), node.Listener.Address.Port + 1),
            IsFounder = isFounder,
            ServerTls = new SslServerAuthenticationOptions
            {
                EnabledSslProtocols = ClusterTls.Versions,
                ServerCertificateSelectionCallback = (_, name) =>
                {
                    if (name == FoundingGuard.RaftServerName)
                    {
                        fence.NoteDialed();
                    }

                    return node.Identity.Certificate;
                },
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                {
                    fence.NoteCaller(certificate);
                    return IsMember(node, certificate);
                },
            },
            ClientTls = CreateClientTls(node),
            LoggerFactory = logging,
        };
    }

    /// <summary>Creates the TLS options for dialing a Raft port.</summary>
    public static SslClientAuthenticationOptions CreateClientTls(ClusterNode node) => new()
    {
        TargetHost = FoundingGuard.RaftServerName,
        EnabledSslProtocols = ClusterTls.Versions,
        LocalCertificateSelectionCallback = (_, _, _, _, _) => node.Identity.Certificate,
        RemoteCertificateValidationCallback = (_, certificate, _, _) => IsMember(node, certificate),
    };

    private static bool IsMember(ClusterNode node, X509Certificate? certificate) =>
        certificate is X509Certificate2 peer && node.Identity.Authenticate(peer) is not null;
}
