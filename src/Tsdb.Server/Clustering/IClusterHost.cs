using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Server.Configuration;
using Tsdb.Storage;
using Tsdb.Storage.State;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Server.Clustering;

/// <summary>The server's view of its cluster. Safe for concurrent use once the node has started.</summary>
/// <remarks>No member refers to a type of Tsdb.Cluster, so that a single server never loads that assembly and its dependencies.</remarks>
internal interface IClusterHost : IClusterView, IHostedService
{
    /// <summary>The server's settings, including the committed cluster-wide values.</summary>
    new ServerOptions Options { get; set; }

    /// <inheritdoc/>
    EndpointOptions IClusterView.Options => Options;

    /// <summary>True if this node can serve reads without forwarding them.</summary>
    bool ServesReads { get; }

    /// <summary>True once the cluster has had a second shard group. Requests must then use <see cref="Route"/>.</summary>
    bool IClusterView.IsSharded => RoutingVersion > 0;

    /// <summary>The version of the shard map of a sharded cluster; otherwise 0.</summary>
    long RoutingVersion { get; }

    /// <summary>Canceled shortly after the cluster has become sharded, when reads of only the local database must have ended.</summary>
    CancellationToken SingleGroupEnded { get; }

    /// <summary>True if the server must restart in process: it needs a full resync, or it has left the cluster.</summary>
    bool MustRestart { get; }

    /// <summary>False if local data may lack acknowledged writes, also in a sharded cluster. A primary may then have been replaced.</summary>
    bool IsCurrent { get; }

    /// <summary>True for a single server, and for a primary with enough in-sync replicas; of several shard groups, only for the home primary.</summary>
    bool AcceptsWrites { get; }

    /// <summary>The virtual shards of this node's group; null unless the cluster is sharded.</summary>
    ShardSet? OwnedShards { get; }

    /// <summary>True on a single server, and on a primary whose registry is as new as its shard map.</summary>
    bool DecidesOnTenants { get; }

    /// <summary>The virtual shards for which this node accepts writes; null unless it is a single server or a serving primary.</summary>
    ShardSet? WritableShards { get; }

    /// <summary>Those, and this node's share of the virtual shards whose primary is not running. It scrapes the targets that hash to them.</summary>
    ShardSet? ScrapedShards => WritableShards;

    /// <summary>Likewise for rule groups, which are taken over only from a shard group that is down.</summary>
    ShardSet? EvaluatedShards => WritableShards;

    /// <summary>The shard groups that this node finds down beyond a failover.</summary>
    IReadOnlyList<(string Group, string Reason)> Outages => [];

    /// <summary>The cluster addresses of the other members, or of the primary and the standbys that have been in contact.</summary>
    IEnumerable<string> OtherNodes => [];

    /// <summary>A text that only the nodes with the same data share: those of a shard group, or a primary and its standbys. Null for a single server.</summary>
    /// <exception cref="UnavailableException">The node has not started.</exception>
    string? GroupId => null;

    /// <summary>Opaque entries, one of which disappears when a node leaves.</summary>
    IReadOnlyCollection<string> Roster => [];

    /// <summary>What the storage tier needs to know about this node; null for a single server.</summary>
    ITierRole? TierRole { get; }

    /// <summary>The operator's commands.</summary>
    /// <exception cref="RequestException">The server is not in a cluster.</exception>
    ClusterAdmin Admin { get; }

    /// <inheritdoc/>
    Task<string> IClusterView.SnapshotNodeAsync(bool withHead, bool isForTransfer, CancellationToken cancellationToken) =>
        Admin.SnapshotNodeAsync(withHead, isForTransfer, cancellationToken);

    /// <summary>Joins or creates the cluster at the first start, and starts listening for other nodes.</summary>
    /// <exception cref="TsdbException">The node cannot start.</exception>
    Task StartNodeAsync();

    /// <summary>Publishes the server's client address to other nodes.</summary>
    void PublishClientAddress(IEnumerable<string> urls);

    /// <summary>Publishes the checksum of the running Prometheus configuration, so that the cluster status can report differences.</summary>
    void PublishConfigChecksum(ulong checksum);

    /// <summary>True if another node has the same checksum, and a release whose remote write sends every database.</summary>
    bool HasOlderSender => false;

    /// <summary>Sends a GET with the caller's credentials to each primary other than this node.</summary>
    /// <param name="context">The request.</param>
    /// <param name="query">The query to send instead of the request's own.</param>
    /// <returns>For each primary, the body of its 200 response, or why there is none; neither for this node while it serves.</returns>
    Task<(byte[]? Body, string? Failure)[]> GetFromPrimariesAsync(HttpContext context, QueryString query);

    /// <summary>Sends a GET of a path with the caller's credentials to one of <see cref="OtherNodes"/>.</summary>
    /// <returns>The body of its 200 response, or why there is none.</returns>
    Task<(byte[]? Body, string? Failure)> GetFromNodeAsync(HttpContext context, string node, string path) =>
        Task.FromResult<(byte[]?, string?)>((null, "this server is not in a cluster"));

    /// <summary>Prepares the data directory for opening, which may include a full resync.</summary>
    /// <exception cref="TsdbException">The directory cannot be prepared.</exception>
    Task PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Starts replicating from or to the open database.</summary>
    void Start(TimeSeriesDatabase database);

    /// <summary>Returns the database that reads and writes a tenant's data in all shard groups. Its reads block, so they must not run inline.</summary>
    /// <param name="tenant">The tenant in the local engine.</param>
    /// <param name="allowsPartial">True to omit an unavailable group with a warning, from reads that take warnings.</param>
    /// <exception cref="UnavailableException">The database is not open.</exception>
    TimeSeriesDatabase Route(TenantStore tenant, bool allowsPartial);

    /// <summary>Reads state records from the home primary of a sharded cluster.</summary>
    Task<StateRecord[]> ReadHomeStateAsync(StateKind kind, CancellationToken cancellationToken);

    /// <summary>Rejects a change on a standby, which receives all changes from its primary.</summary>
    /// <exception cref="UnavailableException">This server is a standby.</exception>
    void ThrowIfStandby();

    /// <summary>Returns the tenant usage of each other member, in the format of the USAGE file; null for an unreachable member.</summary>
    Task<(string Address, byte[]? Usage)[]> ReadUsageAsync(CancellationToken cancellationToken);

    /// <summary>Returns the use of tokens at each other member, in the format of the TOKEN_USE file; null for a member that does not report it.</summary>
    Task<(string Address, byte[]? Usage)[]> ReadTokenUseAsync(CancellationToken cancellationToken) => Task.FromResult<(string, byte[]?)[]>([]);

    /// <summary>Changes cluster-wide settings.</summary>
    /// <param name="changed">The new values by key; none to read the settings.</param>
    /// <param name="expected">The values that the change was derived from: nothing changes unless they are still current.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>All cluster-wide settings.</returns>
    /// <exception cref="RequestException">The server is not a member, or the cluster rejects the change.</exception>
    Task<IReadOnlyList<(string Key, IReadOnlyList<string> Values)>> ChangeSettingsAsync(
        IEnumerable<(string Key, IReadOnlyList<string> Values)> changed,
        IEnumerable<(string Key, IReadOnlyList<string> Values)> expected,
        CancellationToken cancellationToken);
}
