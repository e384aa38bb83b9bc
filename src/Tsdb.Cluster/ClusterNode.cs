using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Forwarding;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Files;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Cluster;

/// <summary>This server as a cluster node. It can call other nodes once it is open, and accepts their calls once it has started.</summary>
internal sealed partial class ClusterNode : IAsyncDisposable
{
    private readonly ClusterOptions _options;
    private readonly IDisposable _lock; // lock on the cluster directory
    private readonly IssuedTokens _tokens;
    private readonly ILogger _log;

    private ClusterNode(
        ClusterOptions options, IDisposable directoryLock, NodeIdentity identity, IssuedTokens tokens, TimeProvider time, ILoggerFactory logging)
    {
        _options = options;
        _lock = directoryLock;
        _tokens = tokens;
        _log = logging.CreateLogger<ClusterNode>();
        Identity = identity;
        Listener = new ClusterListener(identity, logging) { Network = options.Network };
        Channels = new ClusterChannels(identity, time, options.Network);
        Local = new LocalNode(identity.Id, options.Version, time) { Follows = options.Follow, Advertise = options.Advertise };
        Known = new KnownNodes(Local, time);
        Listener.AddAnonymous(new JoiningService(identity, tokens, SecretOf(options), time, logging.CreateLogger<JoiningService>()));
        Peers = new PeerMonitor(Channels, Local, Known, time);
        Settings = new SettingsSync(options.Host, Channels, time);
        Listener.Add(new NodesService(Local, Peers, Settings));
        if (options.Dispatcher is { } dispatcher)
        {
            Listener.Add(new RequestsService(dispatcher));
        }

        Forwarder = new RequestForwarder(Channels, time);
        if (options.Host is { } host)
        {
            Listener.Add(new SettingsService(Settings, host));
        }
    }

    /// <summary>The node's id and certificate.</summary>
    public NodeIdentity Identity { get; }

    /// <summary>The gRPC server of the cluster port. Add services before <see cref="StartAsync"/>.</summary>
    public ClusterListener Listener { get; }

    /// <summary>The gRPC channels to other nodes.</summary>
    public ClusterChannels Channels { get; }

    /// <summary>Forwards client requests to other nodes.</summary>
    public RequestForwarder Forwarder { get; }

    /// <summary>The status that this node reports to other nodes.</summary>
    public LocalNode Local { get; }

    /// <summary>The last known status of other nodes.</summary>
    public KnownNodes Known { get; }

    /// <summary>Probes other nodes.</summary>
    internal PeerMonitor Peers { get; }

    /// <summary>Keeps the shared settings current.</summary>
    internal SettingsSync Settings { get; }

    /// <summary>Opens the node of a data directory. A directory without a node identity joins the cluster named in the options, or founds a new one.</summary>
    /// <exception cref="ClusterException">Joining failed, or another server is using the data directory.</exception>
    /// <exception cref="Model.Errors.DataFolderException">A file in the cluster directory is corrupt.</exception>
    public static async Task<ClusterNode> OpenAsync(
        ClusterOptions options, IFileSystem files, TimeProvider time, ILoggerFactory logging, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var folder = new ClusterDirectory(files, options.DataDirectory);
        ILogger log = logging.CreateLogger<NodeIdentity>();
        var pending = new PendingJoin(files, options.DataDirectory);
        (ClusterAuthority Authority, X509Certificate2 Certificate)? joined = !NodeIdentity.ExistsIn(folder) && (options.Join ?? options.Follow) is { } node
            ? await pending.RunAsync(node, nonce => JoinAsync(node, options.Token, SecretOf(options), nonce, time, log, cancellationToken))
                .ConfigureAwait(false)
            : null;

        // Without the lock, two servers started concurrently on a new directory would each found a cluster. It is taken after joining so that a rejected node
        // leaves no files behind.
        IDisposable directoryLock = folder.TryLock() ?? throw new ClusterException(
            $"Another server is using the data directory {options.DataDirectory}; each server needs its own.");
        try
        {
            NodeIdentity identity = NodeIdentity.TryOpen(folder, time, log) is { } known ? Check(known, options.Token, folder)
                : joined is { } issued ? NodeIdentity.Store(folder, issued.Authority, issued.Certificate, time, log)
                : NodeIdentity.Found(folder, time, log);
            new ClusterInventory(files, options.DataDirectory).Open(log);
            if (options is { Follow: not null, Join: null })
            {
                pending.End(); // a standby does not register
            }

            return new ClusterNode(options, directoryLock, identity, new IssuedTokens(folder, time), time, logging);
        }
        catch
        {
            directoryLock.Dispose();
            throw;
        }
    }

    /// <summary>Starts listening on the cluster port and probing peers.</summary>
    /// <exception cref="IOException">The address cannot be bound.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        await Listener.StartAsync(_options.Listen, cancellationToken).ConfigureAwait(false);
        Local.AdvertiseClusterPort(Listener.Address);
        LogStarted(_log, Identity.Id, Listener.Address.Authority);
        Peers.Start(_log);
    }

    /// <summary>Creates a join token, which admits one node and is valid for 1 h.</summary>
    public string CreateToken() => new JoinToken(JoinToken.FingerprintOf(Identity.Authority.Certificate), _tokens.Issue()).ToString();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Peers.Dispose();
        await Listener.DisposeAsync().ConfigureAwait(false);
        Channels.Dispose();
        Identity.Dispose();
        _lock.Dispose();
    }

    private static JoinSecret? SecretOf(ClusterOptions options) => options.JoinSecret is { } text ? new JoinSecret(text) : null;

    private static NodeIdentity Check(NodeIdentity known, string? tokenText, ClusterDirectory folder)
    {
        if (!JoinToken.TryParse(tokenText ?? "", out JoinToken? token) || token.IsFor(known.Authority.Certificate))
        {
            return known;
        }

        known.Dispose();
        throw new ClusterException($"The join token is for a different cluster than this node's. To join that cluster, delete the directory {folder.Path}.");
    }

    private static Task<(ClusterAuthority Authority, X509Certificate2 Certificate)> JoinAsync(
        Uri node, string? tokenText, JoinSecret? secret, string nonce, TimeProvider time, ILogger log, CancellationToken cancellationToken)
    {
        if (tokenText is null)
        {
            return secret is not null
                ? new Joiner(node, token: null, secret, time) { Nonce = nonce, OnWaiting = reason => LogWaiting(log, reason) }.JoinAsync(cancellationToken)
                : throw new ClusterException($"A join token (--cluster-token) is required to join {node.Authority}. {JoinToken.Remedy}");
        }

        if (!JoinToken.TryParse(tokenText, out JoinToken? token))
        {
            throw new ClusterException(
                $"--cluster-token is not a valid join token: expected {4 * JoinToken.PartBytes} hexadecimal digits. {JoinToken.Remedy}");
        }

        return new Joiner(node, token, secret: null, time) { Nonce = nonce }.JoinAsync(cancellationToken);
    }

    [LoggerMessage(1, LogLevel.Information, "Cluster node {Id} is listening on {Address}")]
    private static partial void LogStarted(ILogger logger, NodeId id, string address);

    [LoggerMessage(20, LogLevel.Warning, "{Reason} Waiting up to 2 minutes for that node to start.")]
    private static partial void LogWaiting(ILogger logger, string reason);
}
