using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Placement;
using Tsdb.Server.Configuration;
using Tsdb.Storage;
using Tsdb.Storage.State;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Server.Clustering;

/// <summary>The cluster host of a single server. Immutable.</summary>
internal sealed class SingleNodeHost(ServerOptions options) : IClusterHost
{
    /// <inheritdoc/>
    public ServerOptions Options { get; set; } = options;

    /// <inheritdoc/>
    public bool HasSamples => true;

    /// <inheritdoc/>
    public bool ServesReads => true;

    /// <inheritdoc/>
    public long RoutingVersion => 0;

    /// <inheritdoc/>
    public CancellationToken SingleGroupEnded => CancellationToken.None;

    /// <inheritdoc/>
    public bool MustRestart => false;

    /// <inheritdoc/>
    public string? NodeName => null;

    /// <inheritdoc/>
    public string? UnreadyReason => null;

    /// <inheritdoc/>
    public string? StaleReason => null;

    /// <inheritdoc/>
    public bool IsCurrent => true;

    /// <inheritdoc/>
    public bool AcceptsWrites => true;

    /// <inheritdoc/>
    public ShardSet? OwnedShards => null;

    /// <inheritdoc/>
    public bool DecidesOnTenants => true;

    /// <inheritdoc/>
    public ShardSet? WritableShards => ShardSet.All;

    /// <inheritdoc/>
    public ITierRole? TierRole => null;

    /// <inheritdoc/>
    public ClusterAdmin Admin => throw NoCluster();

    /// <inheritdoc/>
    public Task StartNodeAsync() => Task.CompletedTask;

    /// <inheritdoc/>
    public void PublishClientAddress(IEnumerable<string> urls)
    {
    }

    /// <inheritdoc/>
    public void PublishConfigChecksum(ulong checksum)
    {
    }

    /// <inheritdoc/>
    public Task<(byte[]? Body, string? Failure)[]> GetFromPrimariesAsync(HttpContext context, QueryString query) => Task.FromResult<(byte[]?, string?)[]>([]);

    /// <inheritdoc/>
    public Task PrepareAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Start(TimeSeriesDatabase database)
    {
    }

    /// <inheritdoc/>
    public TimeSeriesDatabase Route(TenantStore tenant, bool allowsPartial) => throw NoCluster();

    /// <inheritdoc/>
    public Task<StateRecord[]> ReadHomeStateAsync(StateKind kind, CancellationToken cancellationToken) => throw NoCluster();

    /// <inheritdoc/>
    public Task ServeAtPrimaryAsync(HttpContext context, RequestDelegate local) => local(context);

    /// <inheritdoc/>
    public void ThrowIfStandby()
    {
    }

    /// <inheritdoc/>
    public Task<(string Address, byte[]? Usage)[]> ReadUsageAsync(CancellationToken cancellationToken) => Task.FromResult<(string, byte[]?)[]>([]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<(string Key, IReadOnlyList<string> Values)>> ChangeSettingsAsync(
        IEnumerable<(string Key, IReadOnlyList<string> Values)> changed,
        IEnumerable<(string Key, IReadOnlyList<string> Values)> expected,
        CancellationToken cancellationToken) => throw NoCluster();

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static RequestException NoCluster() =>
        new(
            StatusCodes.Status400BadRequest,
            $"This server is not in a cluster: to create one, start it with {Settings.ClusterInit.Option}; "
            + $"to add a standby, with {Settings.ClusterListen.Option} 0.0.0.0:9202.");
}
