using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Clustering;

/// <summary>The server's view of its cluster. Safe for concurrent use once the node has started.</summary>
/// <remarks>No member names a type of Tsdb.Cluster, so that a single server never loads that assembly and its dependencies.</remarks>
internal interface IClusterHost : IHostedService
{
    /// <summary>The server's settings, with the cluster-wide ones as the cluster has committed them.</summary>
    ServerOptions Options { get; }

    /// <summary>False for a witness or a gateway, which opens no database.</summary>
    bool HasSamples { get; }

    /// <summary>True when the server must restart in its process: it needs a full resync, or it has left the cluster.</summary>
    bool MustRestart { get; }

    /// <summary>Where other nodes reach this server, as host:port; null for a single server.</summary>
    string? NodeName { get; }

    /// <summary>Why a load balancer should send requests to another node; null when it should not.</summary>
    string? Trouble { get; }

    /// <summary>Why local data may lack acknowledged writes; null when it does not.</summary>
    string? StaleReason { get; }

    /// <summary>True for a single server, and for a primary with enough in-sync replicas.</summary>
    bool AcceptsWrites { get; }

    /// <summary>The operator's commands.</summary>
    /// <exception cref="RequestException">The server belongs to no cluster.</exception>
    ClusterAdmin Admin { get; }

    /// <summary>Joins or founds the cluster at the first start, and listens to other nodes.</summary>
    /// <exception cref="TsdbException">It cannot; the message says why.</exception>
    Task StartNodeAsync();

    /// <summary>Publishes to other nodes where the server listens to clients.</summary>
    void PublishClientAddress(IEnumerable<string> urls);

    /// <summary>Makes the data directory ready to be opened, which may take a full resync.</summary>
    /// <exception cref="TsdbException">It cannot; the message says why.</exception>
    Task PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Starts replicating from or to the open database.</summary>
    void Begin(TimeSeriesDatabase database);

    /// <summary>Serves a request with <paramref name="local"/> on the primary, and forwards it on any other node.</summary>
    /// <exception cref="UnavailableException">There is no primary now, or this server is a standby.</exception>
    Task ServeAtPrimaryAsync(HttpContext context, RequestDelegate local);

    /// <summary>Waits until the in-sync replicas have the changes that are not in the WAL, such as database names.</summary>
    /// <exception cref="UnavailableException">They do not confirm in time, or this node is no longer the primary.</exception>
    Task ReplicateAsync(CancellationToken cancellationToken);

    /// <summary>Rejects a change at a standby, which takes everything from its primary.</summary>
    /// <exception cref="UnavailableException">This server is a standby.</exception>
    void ThrowIfStandby();

    /// <summary>Returns the tenant usage of each other member, encoded as the file USAGE; null for an unreachable member.</summary>
    Task<(string Address, byte[]? Usage)[]> ReadUsageAsync(CancellationToken cancellationToken);

    /// <summary>Changes cluster-wide settings.</summary>
    /// <param name="changed">The new values by key; none to read the settings.</param>
    /// <param name="expected">The values that the change was derived from: nothing changes unless they are still current.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>All cluster-wide settings.</returns>
    /// <exception cref="RequestException">The server is no member, or the cluster rejects the change.</exception>
    Task<IReadOnlyList<(string Key, IReadOnlyList<string> Values)>> ChangeSettingsAsync(
        IEnumerable<(string Key, IReadOnlyList<string> Values)> changed,
        IEnumerable<(string Key, IReadOnlyList<string> Values)> expected,
        CancellationToken cancellationToken);
}
