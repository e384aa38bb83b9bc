using System.Collections.Concurrent;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Nodes;

/// <summary>
/// Sends status probes and keeps their results. Every node probes its primary periodically; failure detection, leases and the status page all read this
/// table. Safe for concurrent use.
/// </summary>
/// <param name="channels">Calls other nodes.</param>
/// <param name="local">This node.</param>
/// <param name="known">Receives every result.</param>
/// <param name="time">The clock.</param>
internal sealed class PeerMonitor(ClusterChannels channels, LocalNode local, KnownNodes known, TimeProvider time) : IDisposable
{
    /// <summary>The time between two probes of the primary.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>A node without contact for this long is down, and a lease lasts as long.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2.5);

    private static readonly TimeSpan StartupTimeout = TimeSpan.FromSeconds(10); // the first call of a process is slow

    private readonly ConcurrentDictionary<Uri, PeerState> _peers = [];
    private readonly ConcurrentDictionary<string, string?> _rejections = []; // by node id: why the release in its last probe is too old
    private ITimer? _timer;
    private volatile Uri? _watched;
    private volatile HashSet<Uri> _others = []; // copy-on-write

    /// <summary>Raised with each reply of the primary, and the timestamp at which its probe was sent.</summary>
    public event Action<Node, long>? PrimaryReplied;

    /// <summary>Raised before each periodic round of probes.</summary>
    public event Action? Probing;

    /// <summary>Returns the address of the primary; null if there is none to probe.</summary>
    public Func<Uri?> Primary { get; set; } = () => local.Follows;

    /// <summary>Returns further nodes to probe periodically, such as the primaries of all shard groups.</summary>
    public Func<IEnumerable<Uri>> Others { get; set; } = () => [];

    /// <summary>The highest version of the shard map that any node has reported.</summary>
    public long NewestMapVersion => _peers.Max(peer => peer.Value.Last?.Member?.MapVersion) ?? 0;

    /// <summary>Starts probing the primary. Probes overlap, so that an unreachable node does not delay those of its successor.</summary>
    public void Start(ILogger log) => _timer = time.CreateTimer(BackgroundLoop.OnTick("peer_probes", ProbeAll, log), null, TimeSpan.Zero, Interval);

    /// <summary>Returns the state of a node; null if there has been no probe in either direction.</summary>
    public PeerState? Find(Uri node) => _peers.GetValueOrDefault(node);

    /// <summary>Returns true if a node refuses connections, or has been probed without contact for the timeout.</summary>
    public bool IsDown(Uri node) => Find(node) is { } peer && (peer.IsRefused || time.GetElapsedTime(peer.ContactAt) > Timeout);

    /// <summary>Returns the last reported state of a member; null if it is down or has reported none.</summary>
    public MemberState? StateOf(Uri node) => IsDown(node) ? null : Find(node)?.Last?.Member;

    /// <summary>Returns true if a node is among those that are probed periodically, so that <see cref="IsDown"/> is current.</summary>
    public bool IsWatched(Uri node) => node == _watched || _others.Contains(node);

    /// <summary>Restarts the timeout of a node that was not being probed, so that the earlier lack of contact is ignored.</summary>
    public void Reset(Uri node) => _peers[node] = new PeerState(null, time.GetTimestamp(), IsRefused: false);

    /// <summary>Returns why the release of a node is too old, according to the last probe that it sent; null if it is not.</summary>
    public string? FindRejection(NodeId node) => _rejections.GetValueOrDefault(node.ToString());

    /// <summary>Records a probe that another node sent.</summary>
    /// <exception cref="ClusterException">Its release is too old.</exception>
    public void Receive(Node request)
    {
        string? rejection = PeerRelease.FindRejection(request.ClusterAddress, request.Version);
        _rejections[request.Id] = rejection;
        if (rejection is not null)
        {
            throw new ClusterException(rejection);
        }

        known.RecordStatus(request);
        if (Uri.TryCreate(request.ClusterAddress, UriKind.Absolute, out Uri? node))
        {
            // Only its replies show that the primary is up: one that sends but accepts no connections cannot replicate.
            var heard = new PeerState(request, time.GetTimestamp(), IsRefused: false);
            _peers.AddOrUpdate(node, heard, (_, peer) => node == _watched || _others.Contains(node) ? peer with { Last = request } : heard);
        }
    }

    /// <summary>Probes the primary now.</summary>
    public void ProbePrimary()
    {
        if (Primary() is { } primary)
        {
            if (Interlocked.Exchange(ref _watched, primary) != primary)
            {
                Reset(primary);
            }

            _ = ProbePrimaryAsync(primary);
        }
    }

    /// <summary>Probes a node, which may be this one.</summary>
    /// <param name="node">Its address.</param>
    /// <param name="timeout">How long to wait.</param>
    /// <param name="awaitSettings">A map version whose settings the node must apply before it replies; 0 for none.</param>
    /// <returns>The response, or the reason for the failure.</returns>
    public async Task<(Node? Reply, string? Failure)> ProbeAsync(Uri node, TimeSpan timeout, long awaitSettings = 0)
    {
        try
        {
            Node reply = local.Describe();
            if (node != local.ClusterAddress)
            {
                reply.AwaitSettings = awaitSettings;
                reply = await GreetAsync(node, reply, timeout).ConfigureAwait(false);
                if (PeerRelease.FindRejection(node.Authority, reply.Version) is { } rejection)
                {
                    throw new RpcException(new Status(StatusCode.FailedPrecondition, rejection));
                }

                known.RecordStatus(reply, node);
            }

            _peers[node] = new PeerState(reply, time.GetTimestamp(), IsRefused: false);
            return (reply, null);
        }
        catch (RpcException failure)
        {
            bool isRefused = failure.Status.DebugException?.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
            _peers.AddOrUpdate(node, _ => new PeerState(null, time.GetTimestamp(), isRefused), (_, peer) => peer with { IsRefused = isRefused });
            string reason = CallFailure.Describe(node, failure);
            known.RecordFailure(node, reason);
            return (null, reason);
        }
        catch (ObjectDisposedException)
        {
            return (null, "This node is stopping.");
        }
    }

    /// <summary>Checks the releases of the nodes that respond. Called before the data is opened, so that this node can go back to its old release.</summary>
    /// <exception cref="ClusterException">A release is too old.</exception>
    public Task ThrowIfAnyIsTooOldAsync(IEnumerable<Uri> nodes) => Task.WhenAll(nodes.Where(node => node != local.ClusterAddress).Select(async node =>
    {
        try
        {
            Node reply = await GreetAsync(node, local.Describe(), StartupTimeout).ConfigureAwait(false);
            if (PeerRelease.FindRejection(node.Authority, reply.Version) is { } rejection)
            {
                throw new ClusterException(rejection);
            }
        }
        catch (RpcException)
        {
            // A stopped node is checked when it starts.
        }
    }));

    /// <inheritdoc/>
    public void Dispose() => _timer?.Dispose();

    private async Task<Node> GreetAsync(Uri node, Node request, TimeSpan timeout)
    {
        try
        {
            var client = new Protocol.Nodes.NodesClient(channels.To(node));
            return await client.GreetAsync(request, deadline: (time.GetUtcNow() + timeout).UtcDateTime).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            channels.NoteFailure(failure);
            throw;
        }
    }

    private void ProbeAll()
    {
        Probing?.Invoke();
        ProbePrimary();
        HashSet<Uri> former = _others;
        HashSet<Uri> others = [.. Others().Where(node => node != _watched)];
        foreach (Uri node in others.Except(former))
        {
            Reset(node);
        }

        _others = others;
        foreach (Uri node in others)
        {
            _ = ProbeAsync(node, Timeout);
        }
    }

    private async Task ProbePrimaryAsync(Uri primary)
    {
        long sentAt = time.GetTimestamp();
        if ((await ProbeAsync(primary, Timeout).ConfigureAwait(false)).Reply is { } reply)
        {
            PrimaryReplied?.Invoke(reply, sentAt);
        }
    }
}
