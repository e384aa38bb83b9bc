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
    /// <param name="onDialed">Called when a Raft peer of any cluster connects, before either side is authenticated.</param>
    /// <param name="logging">The logger factory.</param>
    public static VoterOptions CreateOptions(ClusterNode node, string folder, bool isFounder, Action onDialed, ILoggerFactory logging)
    {
        RemoteCertificateValidationCallback isMember = (_, certificate, _, _) =>
            certificate is X509Certificate2 peer && node.Identity.Authenticate(peer) is not null;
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
                        onDialed();
                    }

                    return node.Identity.Certificate;
                },
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = isMember,
            },
            ClientTls = new SslClientAuthenticationOptions
            {
                TargetHost = FoundingGuard.RaftServerName,
                EnabledSslProtocols = ClusterTls.Versions,
                LocalCertificateSelectionCallback = (_, _, _, _, _) => node.Identity.Certificate,
                RemoteCertificateValidationCallback = isMember,
            },
            LoggerFactory = logging,
        };
    }
}
