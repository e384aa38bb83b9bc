using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Forwarding;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Files;

namespace Tsdb.Cluster;

/// <summary>This server as a node of a cluster. Once it is open it can call others; they can call it once it has started.</summary>
public sealed partial class ClusterNode : IAsyncDisposable
{
    private readonly ClusterOptions _options;
    private readonly IDisposable _lock; // of the cluster's folder
    private readonly IssuedTokens _tokens;
    private readonly ILogger _log;

    private ClusterNode(ClusterOptions options, IDisposable held, NodeIdentity identity, IssuedTokens tokens, TimeProvider time, ILoggerFactory logging)
    {
        _options = options;
        _lock = held;
        _tokens = tokens;
        _log = logging.CreateLogger<ClusterNode>();
        Identity = identity;
        Listener = new ClusterListener(identity, logging) { Network = options.Network };
        Channels = new ClusterChannels(identity, time, options.Network);
        Local = new LocalNode(identity.Id, options.Version, time) { Follows = options.Follow };
        Known = new KnownNodes(Local, time);
        Listener.AddForStrangers(new JoiningService(identity, tokens, time, logging.CreateLogger<JoiningService>()));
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
            Listener.Add(new BoardService(Settings, host));
        }
    }

    /// <summary>Its id and certificate.</summary>
    public NodeIdentity Identity { get; }

    /// <summary>Where gRPC services are added, before <see cref="StartAsync"/>.</summary>
    public ClusterListener Listener { get; }

    /// <summary>Calls other nodes.</summary>
    public ClusterChannels Channels { get; }

    /// <summary>Lets other nodes answer requests.</summary>
    public RequestForwarder Forwarder { get; }

    /// <summary>What it tells others of itself.</summary>
    public LocalNode Local { get; }

    /// <summary>What it knows of others.</summary>
    public KnownNodes Known { get; }

    /// <summary>Probes other nodes.</summary>
    internal PeerMonitor Peers { get; }

    /// <summary>Keeps the shared settings current.</summary>
    internal SettingsSync Settings { get; }

    /// <summary>
    /// Opens the node that the data folder belongs to. A folder that has none yet joins the cluster of the node it follows, or begins a new one.
    /// </summary>
    /// <exception cref="ClusterException">It cannot join, or another server uses the data folder.</exception>
    /// <exception cref="Model.Errors.DataFolderException">A file of the cluster is damaged.</exception>
    public static async Task<ClusterNode> OpenAsync(
        ClusterOptions options, IFileSystem files, TimeProvider time, ILoggerFactory logging, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var folder = new ClusterFolder(files, options.DataDirectory);
        ILogger log = logging.CreateLogger<NodeIdentity>();
        (ClusterAuthority Authority, X509Certificate2 Certificate)? joined = !NodeIdentity.IsIn(folder) && (options.Join ?? options.Follow) is { } node
            ? await JoinAsync(node, options.Token, time, cancellationToken).ConfigureAwait(false)
            : null;

        // Two servers that were started at once on a new folder would each make a cluster of their own. Whoever may not join has left nothing behind by now.
        IDisposable held = folder.TryLock() ?? throw new ClusterException(
            $"Another server uses the data folder {options.DataDirectory}: each needs one of its own.");
        try
        {
            NodeIdentity identity = NodeIdentity.TryOpen(folder, time, log) is { } known ? Check(known, options.Token, folder)
                : joined is { } news ? NodeIdentity.Keep(folder, news.Authority, news.Certificate, time, log)
                : NodeIdentity.Found(folder, time, log);
            return new ClusterNode(options, held, identity, new IssuedTokens(folder, time), time, logging);
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Begins to listen to other nodes.</summary>
    /// <exception cref="IOException">It cannot listen there.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        await Listener.StartAsync(_options.Listen, cancellationToken).ConfigureAwait(false);
        Local.ClusterAddress = LocalNode.Reachable(Listener.Address);
        LogStarted(_log, Identity.Id, Listener.Address.Authority);
        Peers.Start();
    }

    /// <summary>Makes a token, with which one new node can join within an hour.</summary>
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

    private static NodeIdentity Check(NodeIdentity known, string? tokenText, ClusterFolder folder)
    {
        if (!JoinToken.TryParse(tokenText ?? "", out JoinToken? token) || token.IsOf(known.Authority.Certificate))
        {
            return known;
        }

        known.Dispose();
        throw new ClusterException($"This server belongs to another cluster than the token. To let it join that one, delete the folder {folder.Path}.");
    }

    private static Task<(ClusterAuthority Authority, X509Certificate2 Certificate)> JoinAsync(
        Uri node, string? tokenText, TimeProvider time, CancellationToken cancellationToken)
    {
        if (tokenText is null)
        {
            throw new ClusterException($"To follow {node.Authority} for the first time, this server needs a token (--cluster-token). {JoinToken.WhereFrom}");
        }

        if (!JoinToken.TryParse(tokenText, out JoinToken? token))
        {
            throw new ClusterException(
                $"What --cluster-token says is no token: those have {4 * JoinToken.PartBytes} hexadecimal digits. {JoinToken.WhereFrom}");
        }

        return new Joiner(node, token, time).JoinAsync(cancellationToken);
    }

    [LoggerMessage(1, LogLevel.Information, "Node {Id} of a cluster listens to the others on {Address}")]
    private static partial void LogStarted(ILogger logger, NodeId id, string address);
}
