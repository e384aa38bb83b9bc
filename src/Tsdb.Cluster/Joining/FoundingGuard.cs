using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Tsdb.Cluster.Security;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Joining;

/// <summary>Keeps a member that has lost its disk from founding a second cluster, without data or access tokens, at its old address.</summary>
/// <remarks>An existing cluster keeps dialing the Raft port of an unreachable member, so listening on that port reveals it.</remarks>
internal static class FoundingGuard
{
    /// <summary>The TLS server name that Raft peers of every release send.</summary>
    internal const string RaftServerName = "member";

    private static readonly TimeSpan ListenTime = TimeSpan.FromSeconds(2);

    /// <summary>Checks that a cluster may be founded, unless the data directory already belongs to one. Writes nothing.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="dataDirectory">The data directory.</param>
    /// <param name="listen">The cluster port; Raft uses the next one.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="ClusterException">An existing cluster has a member at this address.</exception>
    public static async Task CheckAsync(IFileSystem files, string dataDirectory, IPEndPoint listen, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(listen);
        if (listen.Port is 0 or IPEndPoint.MaxPort || NodeIdentity.ExistsIn(new ClusterDirectory(files, dataDirectory)))
        {
            return;
        }

        if (await FindPeerAsync(new IPEndPoint(listen.Address, listen.Port + 1), time).ConfigureAwait(false) is { } peer)
        {
            throw new ClusterException(
                $"--cluster-init would create a second cluster: {dataDirectory} belongs to none, but the node at {peer} treats this address as a member of " +
                "its own. To replace that member, run tsdb cluster status, tsdb cluster remove and tsdb cluster token at a running node, then start this " +
                "server with --cluster-join and --cluster-token instead of --cluster-init. To create a new cluster, stop the nodes of the old one first.");
        }
    }

    private static async Task<IPAddress?> FindPeerAsync(IPEndPoint raft, TimeProvider time)
    {
        using var ended = new CancellationTokenSource(ListenTime, time);
        List<Task<IPAddress?>> callers = [];
        try
        {
            using var listener = new Socket(raft.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (raft.Address.Equals(IPAddress.IPv6Any))
            {
                listener.DualMode = true;
            }

            listener.Bind(raft);
            listener.Listen();
            while (true)
            {
                callers.Add(IdentifyAsync(await listener.AcceptAsync(ended.Token).ConfigureAwait(false), ended));
            }
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException)
        {
            // A port that cannot be used is reported when Raft starts.
        }

        return (await Task.WhenAll(callers).ConfigureAwait(false)).FirstOrDefault(peer => peer is not null);
    }

    // Returns the caller's address if it is a Raft peer rather than a port scanner or health check.
    private static async Task<IPAddress?> IdentifyAsync(Socket connection, CancellationTokenSource ended)
    {
        IPAddress? peer = null;
        using Socket socket = connection;
        try
        {
            using var stream = new NetworkStream(socket);
            using var tls = new SslStream(stream);
            await tls.AuthenticateAsServerAsync(ReadHello, state: null, ended.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is AuthenticationException or IOException or OperationCanceledException or SocketException)
        {
            // Every handshake ends here: this server has no certificate.
        }

        if (peer is not null)
        {
            await ended.CancelAsync().ConfigureAwait(false);
        }

        return peer;

        ValueTask<SslServerAuthenticationOptions> ReadHello(SslStream tls, SslClientHelloInfo hello, object? state, CancellationToken cancellationToken)
        {
            peer = hello.ServerName == RaftServerName ? ((IPEndPoint)socket.RemoteEndPoint!).Address : null;
            throw new AuthenticationException();
        }
    }
}
