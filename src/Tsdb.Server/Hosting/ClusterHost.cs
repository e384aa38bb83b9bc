using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.Cluster;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Forwarding;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Hosting;

/// <summary>This server's part in a cluster, if the settings give it one. Safe for concurrent use once it has started.</summary>
/// <remarks>
/// Compiling a method that names a type of Tsdb.Cluster loads that assembly and all that it needs. So these methods are called only then, and never compiled
/// into others.
/// </remarks>
internal sealed partial class ClusterHost(
    ServerOptions options, RegistryStore registry, TenantTable tenants, IFileSystem files, TimeProvider time, ILoggerFactory logging,
    IHostApplicationLifetime lifetime) : IHostedService, IAsyncDisposable
{
    private const int LargestForwardedBytes = 64 << 20; // as many are held in memory, so that they can be sent again

    private static readonly string[] ForwardedHeaders =
        ["Content-Type", "Content-Encoding", "Accept", "Accept-Encoding", "Authorization", "User-Agent", "X-Prometheus-Remote-Write-Version", "traceparent",
            "tracestate", "Last-Event-ID", "Cookie", TenantRequests.Header, TenantRequests.OwnHeader];

    private ClusterNode? _node;
    private IClusterRole? _role;
    private volatile ServerOptions? _adopted; // once the cluster has told what holds

    /// <summary>This server as a node.</summary>
    /// <exception cref="RequestException">It is none.</exception>
    public ClusterNode Node => _node ?? throw new RequestException(
        StatusCodes.Status400BadRequest, $"This server belongs to no cluster: start it with {Settings.ClusterListen.Option} 0.0.0.0:9202.");

    /// <summary>The server's settings, those that a cluster shares among them as it has decided.</summary>
    public ServerOptions Options => _adopted ?? options;

    /// <summary>False for a server that votes or passes requests on, and has no data folder open.</summary>
    public bool HasSamples { get; private set; } = true;

    /// <summary>True when the server has to start anew: its data are to be copied from another one, or it has left the cluster.</summary>
    public bool IsOutdated { get; private set; }

    /// <summary>The settings of a server whose data folder may be that of a former member, which is in no cluster whatever its settings say.</summary>
    public static ServerOptions Correct(ServerOptions options) =>
        options.Cluster.IsMember && HasLeft(options.DataDirectory)
            ? options with { Cluster = new(Listen: null, Follow: null, Token: null) }
            : options;

    /// <summary>Where other nodes reach this server, as host:port; null for one in no cluster.</summary>
    public string? NodeName => options.Cluster.Listen is null ? null : FindName();

    /// <summary>Grows with each decision of the cluster that this server has heard of; 0 for one in no cluster.</summary>
    public long Decisions => options.Cluster.Listen is null ? 0 : CountDecisions();

    /// <summary>Why a load balancer should send requests to another server of the cluster; null when it should not, or there is no cluster.</summary>
    public string? Trouble => options.Cluster.Listen is null ? null : FindTrouble();

    /// <summary>True for a single server, and for a primary with enough in-sync replicas.</summary>
    public bool AcceptsWrites
    {
        get
        {
            try
            {
                return options.Cluster.Listen is null || FindOther() is null;
            }
            catch (UnavailableException)
            {
                return false;
            }
        }
    }

    /// <summary>Joins the cluster, or begins one, unless that has been done, and lets other nodes call this one.</summary>
    /// <exception cref="TsdbException">It cannot; the message says why.</exception>
    public Task BeginAsync() => options.Cluster.Listen is { } listen ? BeginAsync(listen) : Task.CompletedTask;

    /// <summary>Tells other nodes where the server listens to clients.</summary>
    /// <param name="urls">The server's addresses.</param>
    public void Tell(IEnumerable<string> urls)
    {
        if (options.Cluster.Listen is not null)
        {
            TellOthers(urls);
        }
    }

    /// <summary>Makes the data folder ready to be opened, which may mean to copy another server's data.</summary>
    /// <exception cref="TsdbException">It cannot be; the message says why.</exception>
    public Task PrepareAsync(CancellationToken cancellationToken) => options.Cluster.Listen is null ? Task.CompletedTask : PrepareRoleAsync(cancellationToken);

    /// <summary>Lets the open database lead or follow.</summary>
    public void Begin(TimeSeriesDatabase database)
    {
        if (options.Cluster.Listen is not null)
        {
            BeginRole(database);
        }
    }

    /// <summary>Answers a request here, or has it answered by the server that takes writes.</summary>
    /// <exception cref="UnavailableException">Nobody takes any now, or this server must not pass them on; the message says who does.</exception>
    public Task AnswerAsync(HttpContext context, RequestDelegate next) => IsAnswering() ? next(context) : ForwardAsync(context, next);

    /// <summary>Refuses a change at a standby, which takes everything from the server that it follows.</summary>
    public void ThrowIfStandby() => _ = options.Cluster.Listen is null ? null : FindOther();

    /// <summary>What tenants have used of each other member, as its file USAGE has it; null for one that does not answer.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public Task<(string Address, byte[]? Usage)[]> ReadUsageAsync(CancellationToken cancellationToken) => Member.Commands.ReadUsageAsync(cancellationToken);

    /// <summary>Lets a standby take the place of the server it follows.</summary>
    /// <exception cref="TsdbException">It cannot; the message says why.</exception>
    public async Task<Promotion> PromoteAsync(CancellationToken cancellationToken) => Node is not null && _role is Standby standby
        ? await AnswerAsync(() => standby.PromoteAsync(cancellationToken))
        : throw new RequestException(StatusCodes.Status409Conflict, "The servers of this cluster decide by themselves who takes writes.");

    /// <summary>Lets a member of the cluster take no writes until it starts again, or takes it out for good.</summary>
    /// <param name="address">Its address for other nodes; null for this server.</param>
    /// <param name="leaves">True for good.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TsdbException">It cannot; the message says why.</exception>
    public Task ChangeAsync(string? address, bool leaves, CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        await Member.Commands.ChangeAsync(address, leaves, cancellationToken);
        return true;
    });

    /// <summary>Makes this server a single one again, which keeps its data: it leaves the cluster, and starts anew.</summary>
    /// <exception cref="TsdbException">It cannot; the message says why.</exception>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        await AnswerAsync(async () =>
        {
            await Member.Commands.LeaveAsync(cancellationToken);
            return true;
        });
        StartAnew();
    }

    /// <summary>Tells how all members of the cluster are; null for a standby, and a server that has one.</summary>
    public async Task<ClusterStatus?> ReadStatusAsync(CancellationToken cancellationToken) =>
        Node is not null && _role is ClusterMember member ? await member.ReadStatusAsync(cancellationToken) : null;

    /// <summary>Gives settings that all servers of the cluster share other values.</summary>
    /// <param name="changed">The settings by their keys; none to learn what holds.</param>
    /// <param name="former">Values that the change was made from: unless they still hold, nothing changes.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>All settings that are shared.</returns>
    /// <exception cref="TsdbException">It cannot; the message says why.</exception>
    public async Task<IReadOnlyList<(string Key, IReadOnlyList<string> Values)>> ChangeSettingsAsync(
        IEnumerable<(string Key, IReadOnlyList<string> Values)> changed,
        IEnumerable<(string Key, IReadOnlyList<string> Values)> former,
        CancellationToken cancellationToken) =>
        await AnswerAsync(async () => Pairs(await Member.Commands.SetAsync(changed.Select(Shared), former.Select(Shared), cancellationToken)));

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask; // it has begun before: the database may need what others know

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => options.Cluster.Listen is null ? Task.CompletedTask : EndAsync();

    /// <summary>Leaves the others alone if the server could not start, so that nobody has stopped this.</summary>
    public async ValueTask DisposeAsync() => await StopAsync(CancellationToken.None);

    private ClusterMember Member => Node is not null && _role is ClusterMember member ? member : throw new RequestException(
        StatusCodes.Status409Conflict, "This server is a standby, or has one: a person says which of them takes writes.");

    private void StartAnew()
    {
        IsOutdated = true;
        lifetime.StopApplication();
    }

    // False also while nobody answers for a moment.
    private bool IsAnswering()
    {
        try
        {
            return FindOther() is null;
        }
        catch (UnavailableException refusal) when (RequestForwarder.IsPassing(refusal))
        {
            return false;
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private Uri? FindOther() => (_role ?? throw new UnavailableException("The server is joining its cluster.", TimeSpan.FromSeconds(1))).Writer;

    private static async Task<T> AnswerAsync<T>(Func<Task<T>> change)
    {
        try
        {
            return await change();
        }
        catch (ClusterException refusal)
        {
            throw new RequestException(StatusCodes.Status409Conflict, refusal.Message);
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private string? FindName() => Node.Local.ClusterAddress?.Authority;

    [MethodImpl(MethodImplOptions.NoInlining)]
    private string? FindTrouble() => _role is { } role ? role.Trouble : "This server is joining its cluster.";

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool HasLeft(string dataDirectory) => FormerMember.Is(PhysicalFileSystem.Instance, dataDirectory);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private async Task PrepareRoleAsync(CancellationToken cancellationToken)
    {
        HasSamples = await _role!.PrepareAsync(cancellationToken);
        if (_role is ClusterMember member)
        {
            Adopt(Pairs(member.Settings));
        }

        _ = _role.WhenOutdated.ContinueWith(
            _ => StartAnew(),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
    }

    private void Adopt(IEnumerable<(string Key, IReadOnlyList<string> Values)> decided)
    {
        try
        {
            _adopted = SharedSettings.Adopt(options, decided);
        }
        catch (SettingException error)
        {
            throw new ClusterException($"What all servers of the cluster are set to does not work here. {error.Message}", error);
        }

        foreach ((Setting setting, string own, string holds) in SharedSettings.FindDifferences(options, Options))
        {
            LogOtherSetting(logging.CreateLogger<ClusterHost>(), setting.Key, setting.Option, own, holds);
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private long CountDecisions() => _role is ClusterMember member ? member.Decisions : 0;

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void BeginRole(TimeSeriesDatabase database) => _role!.Begin(database);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private async Task ForwardAsync(HttpContext context, RequestDelegate next)
    {
        HttpRequest request = context.Request;
        if (request.Headers.ContainsKey(RequestForwarder.Mark))
        {
            throw new UnavailableException("Another server takes writes now.", TimeSpan.FromSeconds(1));
        }

        using PooledBytes body = await PooledBytes.ReadAsync(context, request.BodyReader, LargestForwardedBytes) ?? throw new LimitExceededException(
            "The request has to be passed on to another server, and its body is larger",
            LargestForwardedBytes,
            "none: send it in parts, or to the server that takes writes");
        var forwarded = new ForwardedRequest(
            request.Method,
            EncodeTarget(request),
            [.. from name in ForwardedHeaders from value in request.Headers[name] where value is not null select KeyValuePair.Create(name, value)],
            body.Memory);
        if (!await Node.Forwarder.TrySendAsync(forwarded, FindOther, new ForwardedAnswer(context.Response), context.RequestAborted))
        {
            request.Body = body.AsStream();
            context.Features.Set<IRequestBodyPipeFeature>(null); // so that readers take this body, not the one that is read
            await next(context);
        }
    }

    // PathString would leave a decoded "%2e%2e" as it is, and the other node would decode it a second time, to "..".
    private static string EncodeTarget(HttpRequest request) =>
        string.Join('/', (request.PathBase.Value + request.Path.Value).Split('/').Select(Uri.EscapeDataString)) + request.QueryString.Value;

    [MethodImpl(MethodImplOptions.NoInlining)]
    private async Task BeginAsync(IPEndPoint listen)
    {
        try
        {
            _node = await ClusterNode.OpenAsync(
                new()
                {
                    DataDirectory = options.DataDirectory,
                    Listen = listen,
                    Follow = options.Cluster.Follow,
                    Join = options.Cluster.Join,
                    Token = options.Cluster.Token,
                    Host = new BoardHost(registry, tenants),
                    SelfCertificate = options.Tls.ClientAuthority.Length > 0 ? SelfCertificate.Value : null,
                    Version = ProductVersion.Text,
                },
                files,
                time,
                logging);
        }
        catch (IOException error)
        {
            throw new DataFolderException(
                options.DataDirectory,
                $"The data folder {options.DataDirectory} cannot be used: {error.Message.TrimEnd('.')}. {Settings.DataDirectory.Option} names another.",
                error);
        }

        _role = CreateRole(_node);
        try
        {
            await _node.StartAsync();
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            throw new ClusterException(
                $"The server cannot listen to other nodes on {listen}: {error.Message.TrimEnd('.')}. {Settings.ClusterListen.Option} names another address.",
                error);
        }
    }

    private IClusterRole CreateRole(ClusterNode node) => options.Cluster.IsMember
        ? new ClusterMember(
            node,
            new MemberOptions
            {
                DataDirectory = options.DataDirectory,
                Join = options.Cluster.Join,
                IsWitness = options.Cluster.IsWitness,
                Zone = options.Cluster.Zone,
                MinCopies = options.Cluster.MinCopies,
                Settings = [.. SharedSettings.Of(options).Concat(registry.Current.ToSettings().Where(own => own.Values.Count > 0)).Select(Shared)],
                Version = ProductVersion.Text,
            },
            files,
            time,
            logging)
        : new Standby(node, options.DataDirectory, options.Cluster.Follow, files, time, logging);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void TellOthers(IEnumerable<string> urls)
    {
        if (urls.FirstOrDefault(url => Uri.TryCreate(url, UriKind.Absolute, out _)) is { } reachable) // a Unix socket is not
        {
            Node.Local.ClientAddress = LocalNode.Reachable(new Uri(reachable));
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private async Task EndAsync()
    {
        if (Interlocked.Exchange(ref _role, null) is { } role)
        {
            await role.DisposeAsync();
        }

        if (Interlocked.Exchange(ref _node, null) is { } node)
        {
            await node.DisposeAsync();
        }
    }

    private static ClusterSetting Shared((string Key, IReadOnlyList<string> Values) setting) => new(setting.Key, setting.Values);

    private static (string Key, IReadOnlyList<string> Values)[] Pairs(IEnumerable<ClusterSetting> settings) =>
        [.. settings.Select(setting => (setting.Name, setting.Values))];

    [LoggerMessage(1, LogLevel.Warning,
        "{Setting} ({Option}) is {Own} at this server, and {Holds} in its cluster, which holds. tsdb cluster set changes it for all servers")]
    private static partial void LogOtherSetting(ILogger logger, string setting, string option, string own, string holds);
}
