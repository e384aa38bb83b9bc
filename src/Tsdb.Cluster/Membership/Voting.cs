using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Membership;

/// <summary>How a node votes: on the port after the one it has for everything else, with its own certificate.</summary>
internal static class Voting
{
    /// <summary>Says how a node votes.</summary>
    /// <param name="node">This node, which has started.</param>
    /// <param name="folder">The folder of its votes.</param>
    /// <param name="isFirst">True for the first member of a cluster.</param>
    /// <param name="dialed">Called when a Raft peer of any cluster connects, before either side is authenticated.</param>
    /// <param name="logging">Where it logs.</param>
    public static VoterOptions Describe(ClusterNode node, string folder, bool isFirst, Action dialed, ILoggerFactory logging)
    {
        RemoteCertificateValidationCallback isMember = (_, certificate, _, _) =>
            certificate is X509Certificate2 peer && node.Identity.Recognise(peer) is not null;
        return new VoterOptions
        {
            Folder = folder,
            MemberAddress = node.Local.ClusterAddress!.Authority,
            Listen = new IPEndPoint(IPAddress.Parse(node.Listener.Address.Host), node.Listener.Address.Port + 1),
            IsFirst = isFirst,
            ServerTls = new SslServerAuthenticationOptions
            {
                EnabledSslProtocols = ClusterTls.Versions,
                ServerCertificateSelectionCallback = (_, name) =>
                {
                    if (name == FoundingGuard.RaftServerName)
                    {
                        dialed();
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
