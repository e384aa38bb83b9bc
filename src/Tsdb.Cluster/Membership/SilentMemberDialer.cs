using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Membership;

/// <summary>Dials the Raft ports of the silent members, so that one that has lost its disk founds no second cluster.</summary>
/// <remarks>Raft's own calls do not suffice: they end at a foreign certificate, before they present this node's.</remarks>
/// <param name="member">This member.</param>
/// <param name="voter">Its voter. The leader dials, or every voter while there is none.</param>
internal sealed class SilentMemberDialer(MemberContext member, IVoter voter)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1); // half of the time for which FoundingGuard listens

    /// <summary>Runs until canceled. A transport without sockets has no Raft ports.</summary>
    public Task RunAsync(CancellationToken stop) => member.Node.Listener.Network is not null
        ? Task.CompletedTask
        : new BackgroundLoop("silent_member_dials", Interval, member.Time).RunAsync(BackgroundLoop.Round(DialAll), member.Log, stop);

    /// <summary>Presents a node's certificate at the Raft port of a member address, if a node of another cluster listens there. Sends no data.</summary>
    internal static async Task DialAsync(ClusterNode node, string address, TimeProvider time)
    {
        using var timeout = new CancellationTokenSource(PeerMonitor.Timeout, time);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(VoterAddress.Of(address), timeout.Token).ConfigureAwait(false);
            using var stream = new NetworkStream(socket);
            using var tls = new SslStream(stream);
            SslClientAuthenticationOptions options = RaftSetup.CreateClientTls(node);
            options.RemoteCertificateValidationCallback = (_, peer, _, _) => peer is not null && node.Identity.Authority.IsOfAnotherCluster(peer);
            await tls.AuthenticateAsClientAsync(options, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            // A non-voter does not listen there, and a founder belongs to another cluster.
        }
    }

    // Dials overlap, so that an unreachable machine delays no other.
    private void DialAll()
    {
        if (voter.Leader is null || !voter.LeadershipToken.IsCancellationRequested)
        {
            ShardMap map = member.Map;
            Member? self = member.SelfIn(map);
            foreach (Member other in map.Members.Where(other => other != self && member.Peers.StateOf(other.Url) is null))
            {
                _ = DialAsync(member.Node, other.Address, member.Time);
            }
        }
    }
}
