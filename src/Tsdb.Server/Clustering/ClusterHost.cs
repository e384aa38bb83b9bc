using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Security;
using Tsdb.Embedded;
using Tsdb.Model.Placement;
using Tsdb.Server.Configuration;
using Tsdb.Storage;
using Tsdb.Storage.State;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Server.Clustering;

/// <summary>The cluster host of a member, a standby, or a standby's primary. Delegates each call to the responsible component.</summary>
internal sealed class ClusterHost(NodeRuntime runtime, ClusterWideSettings settings, RequestProxy proxy, PrimaryRequests primaries) : IClusterHost
{
    /// <inheritdoc/>
    public ServerOptions Options { get => settings.Options; set => settings.Options = value; }

    /// <inheritdoc/>
    public bool HasSamples { get; private set; } = true;

    /// <inheritdoc/>
    public bool ServesReads => HasSamples && runtime.Router is null or { CanRoute: true };

    /// <inheritdoc/>
    public long RoutingVersion => runtime.Router?.MapVersion ?? 0;

    /// <inheritdoc/>
    public CancellationToken SingleGroupEnded => runtime.SingleGroupEnded;

    /// <inheritdoc/>
    public bool MustRestart => runtime.MustRestart;

    /// <inheritdoc/>
    public string? NodeName => runtime.Node.Local.ClusterAddress?.Authority;

    /// <inheritdoc/>
    public string? UnreadyReason => runtime.UnreadyReason;

    /// <inheritdoc/>
    public string? StaleReason => runtime.Router is null ? runtime.StaleReason : null;

    /// <inheritdoc/>
    public bool IsCurrent => runtime.StaleReason is null;

    /// <inheritdoc/>
    public bool AcceptsWrites => runtime.AcceptsWrites;

    /// <inheritdoc/>
    public ShardSet? OwnedShards => runtime.Router?.OwnedShards;

    /// <inheritdoc/>
    public bool DecidesOnTenants => runtime.IsPrimary && (runtime.Role is not ClusterMember member || runtime.Node.Settings.Version >= member.Map.Version);

    /// <inheritdoc/>
    public ShardSet? WritableShards => runtime.IsPrimary ? OwnedShards ?? ShardSet.All : null;

    /// <inheritdoc/>
    public ShardSet? ScrapedShards => runtime.IsPrimary ? runtime.Router?.ScrapedShards ?? ShardSet.All : null;

    /// <inheritdoc/>
    public ShardSet? EvaluatedShards => runtime.IsPrimary ? runtime.Router?.EvaluatedShards ?? ShardSet.All : null;

    /// <inheritdoc/>
    public IReadOnlyList<(string Group, string Reason)> Outages => runtime.Router?.Health.ListOutages() ?? [];

    /// <inheritdoc/>
    public IEnumerable<string> OtherNodes => (runtime.Role is ClusterMember member
            ? member.Map.Members.Select(other => other.Url)
            : runtime.Node.Known.List().Skip(1).Select(other => new Uri(other.ClusterAddress)).Append(runtime.Node.Local.Follows).OfType<Uri>())
        .Select(url => url.Authority).Except([NodeName ?? ""]);

    /// <inheritdoc/>
    public string? GroupId
    {
        get
        {
            string cluster = Convert.ToHexStringLower(JoinToken.FingerprintOf(runtime.Node.Identity.Authority.Certificate))[..8];
            return runtime.Role is ClusterMember member ? $"{cluster}/{member.Group.Name}" : cluster;
        }
    }

    /// <inheritdoc/>
    public IReadOnlyCollection<string> Roster => runtime.Roster;

    /// <inheritdoc/>
    public ITierRole TierRole => new NodeTierRole(runtime);

    /// <inheritdoc/>
    public ClusterAdmin Admin { get; } = new(runtime);

    /// <inheritdoc/>
    public Task StartNodeAsync() => runtime.StartAsync();

    /// <inheritdoc/>
    public void PublishClientAddress(IEnumerable<string> urls)
    {
        if (urls.FirstOrDefault(url => Uri.TryCreate(url, UriKind.Absolute, out _)) is { } reachable) // skips Unix sockets
        {
            runtime.Node.Local.AdvertiseClientPort(new Uri(reachable));
        }
    }

    /// <inheritdoc/>
    public void PublishConfigChecksum(ulong checksum) => runtime.Node.Local.ConfigChecksum = checksum;

    /// <inheritdoc/>
    public bool HasOlderSender =>
        runtime.Node.Known.List().Any(other => PeerRelease.SendsAllDatabases(other.Version) && other.ConfigChecksum == runtime.Node.Local.ConfigChecksum);

    /// <inheritdoc/>
    public Task<(byte[]? Body, string? Failure)[]> GetFromPrimariesAsync(HttpContext context, QueryString query) => primaries.GetAsync(context, query);

    /// <inheritdoc/>
    public Task<(byte[]? Body, string? Failure)> GetFromNodeAsync(HttpContext context, string node, string path) => primaries.GetAsync(context, node, path);

    /// <inheritdoc/>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        HasSamples = await runtime.PrepareAsync(cancellationToken);
        settings.Adopt();
    }

    /// <inheritdoc/>
    public void Start(TimeSeriesDatabase database)
    {
        runtime.Role.Start(database);
        database.Storage.Log.EndOpeningHold();
        settings.Start();
    }

    /// <inheritdoc/>
    public TimeSeriesDatabase Route(TenantStore tenant, bool allowsPartial) => runtime.Member.Router.DatabaseOf(tenant, allowsPartial);

    /// <inheritdoc/>
    public Task<StateRecord[]> ReadHomeStateAsync(StateKind kind, CancellationToken cancellationToken) =>
        runtime.Member.Router.Catalog.ReadStateAsync(kind, cancellationToken);

    /// <inheritdoc/>
    public Task ServeAtPrimaryAsync(HttpContext context, RequestDelegate local) => proxy.ServeAsync(context, local);

    /// <inheritdoc/>
    public void ThrowIfStandby() => _ = runtime.Role.Primary;

    /// <inheritdoc/>
    public Task<(string Address, byte[]? Usage)[]> ReadUsageAsync(CancellationToken cancellationToken) =>
        Options.Cluster.IsMember ? runtime.Member.Commands.ReadUsageAsync(cancellationToken) : Task.FromResult<(string, byte[]?)[]>([]);

    /// <inheritdoc/>
    public Task<(string Address, byte[]? Usage)[]> ReadTokenUseAsync(CancellationToken cancellationToken) =>
        Options.Cluster.IsMember ? runtime.Member.Commands.ReadTokenUseAsync(cancellationToken) : Task.FromResult<(string, byte[]?)[]>([]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<(string Key, IReadOnlyList<string> Values)>> ChangeSettingsAsync(
        IEnumerable<(string Key, IReadOnlyList<string> Values)> changed,
        IEnumerable<(string Key, IReadOnlyList<string> Values)> expected,
        CancellationToken cancellationToken) => settings.ChangeAsync(changed, expected, cancellationToken);

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask; // the node starts earlier: the database may need a full resync

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => runtime.DisposeAsync().AsTask();
}
