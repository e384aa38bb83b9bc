using System.Diagnostics.Metrics;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Transport;

/// <summary>Caches a gRPC channel per node. A broken connection is reopened by the next call. Safe for concurrent use.</summary>
public sealed class ClusterChannels : IDisposable
{
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);

    private readonly NodeIdentity _identity;
    private readonly TimeProvider _time;
    private readonly INodeNetwork? _network;
    private readonly Lock _gate = new(); // guards the dictionary
    private readonly Dictionary<Uri, GrpcChannel> _channels = [];
    private readonly Meter _meter = new(CallCountInterceptor.MeterName);
    private readonly Counter<long> _calls;
    private volatile bool _isRevoked;

    /// <summary>Creates an empty cache.</summary>
    /// <param name="identity">This node's identity. Peers must have a certificate of the same cluster.</param>
    /// <param name="time">The clock for deadlines.</param>
    public ClusterChannels(NodeIdentity identity, TimeProvider time)
        : this(identity, time, network: null)
    {
    }

    /// <summary>Creates an empty cache with a given transport.</summary>
    /// <param name="identity">This node's identity.</param>
    /// <param name="time">The clock for deadlines.</param>
    /// <param name="network">The transport; null for sockets.</param>
    internal ClusterChannels(NodeIdentity identity, TimeProvider time, INodeNetwork? network)
    {
        (_identity, _time, _network) = (identity, time, network);
        _calls = _meter.CreateCounter<long>("cluster_calls", "{call}", "Calls to other nodes, by node and method.");
    }

    /// <summary>True once a node of this cluster has rejected this one as removed.</summary>
    internal bool IsRevoked => _isRevoked;

    /// <summary>Returns the call invoker for a node. Unary calls have a default deadline of 10 s; streaming calls have none.</summary>
    /// <param name="node">The node's address: <c>https://HOST:PORT</c>.</param>
    public CallInvoker To(Uri node) => (_network?.Connect(_identity, node) ?? ChannelTo(node).CreateCallInvoker())
        .Intercept(new DeadlineInterceptor(_time), new CallCountInterceptor(_calls, node));

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (GrpcChannel channel in _channels.Values)
        {
            channel.Dispose();
        }

        _meter.Dispose();
    }

    /// <summary>Notes the failure of a call whose handler calls no other node. Other handlers may pass on a rejection of their own node.</summary>
    internal void NoteFailure(RpcException failure)
    {
        if (failure.Status is { StatusCode: StatusCode.FailedPrecondition, Detail: MemberChanges.RemovedMessage })
        {
            _isRevoked = true;
        }
    }

    /// <summary>Opens a channel.</summary>
    /// <param name="node">The node's address.</param>
    /// <param name="isTrusted">Validates the server's certificate.</param>
    /// <param name="clientCertificate">Returns the client certificate; null for none.</param>
    internal static GrpcChannel Open(Uri node, Predicate<X509Certificate2> isTrusted, Func<X509Certificate2>? clientCertificate = null)
    {
        // Peers are authenticated by their certificate alone; the host name is not checked.
        var tls = new SslClientAuthenticationOptions
        {
            EnabledSslProtocols = ClusterTls.Versions,
            LocalCertificateSelectionCallback = clientCertificate is null ? null : (_, _, _, _, _) => clientCertificate(),
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                certificate is X509Certificate2 other && isTrusted(other) ? true : throw new OtherClusterException(),
        };
        var handler = new SocketsHttpHandler
        {
            SslOptions = tls,
            UseProxy = false,
            ConnectTimeout = MessageLimits.KeepAlive,
            KeepAlivePingDelay = MessageLimits.KeepAlive,
            KeepAlivePingTimeout = MessageLimits.KeepAlive,
            InitialHttp2StreamWindowSize = MessageLimits.WindowBytes,
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = MessageLimits.IdleTimeout,
        };
        return GrpcChannel.ForAddress(node, new GrpcChannelOptions
        {
            HttpHandler = new HeaderTrimmingHandler(handler),
            DisposeHttpClient = true,
            MaxReconnectBackoff = MaxBackoff,
            MaxReceiveMessageSize = MessageLimits.MaxMessageBytes,
            MaxSendMessageSize = MessageLimits.MaxMessageBytes,
        });
    }

    private GrpcChannel ChannelTo(Uri node)
    {
        lock (_gate)
        {
            if (!_channels.TryGetValue(node, out GrpcChannel? channel))
            {
                channel = Open(node, other => _identity.Authenticate(other) is not null, () => _identity.Certificate);
                _channels.Add(node, channel);
            }

            return channel;
        }
    }
}
