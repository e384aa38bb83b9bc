using System.Net;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Nodes;

/// <summary>The status that this node reports to other nodes. Safe for concurrent use.</summary>
/// <param name="id">The node id.</param>
/// <param name="version">The program version.</param>
/// <param name="time">The clock.</param>
public sealed class LocalNode(NodeId id, string version, TimeProvider time)
{
    /// <summary>The node id.</summary>
    public NodeId Id => id;

    /// <summary>The primary that this node replicates from; null if it has none.</summary>
    public Uri? Follows { get; set; }

    /// <summary>A human-readable description of its current role.</summary>
    public string Task { get; set; } = "is starting";

    /// <summary>Returns the time up to which it has all of the primary's writes; null if that is unknown or it has no primary.</summary>
    public Func<DateTimeOffset?> CompleteThrough { get; set; } = () => null;

    /// <summary>Returns the time since the last contact with each other member, by member number.</summary>
    public Func<IEnumerable<KeyValuePair<uint, TimeSpan>>> ContactAges { get; set; } = () => [];

    /// <summary>Returns why it cannot read some of its tiered samples; null if it can.</summary>
    internal Func<string?> TierFault { get; set; } = () => null;

    /// <summary>Returns its replication state; null for a standby and its primary.</summary>
    internal Func<MemberState?> MemberState { get; set; } = () => null;

    /// <summary>Its URL for clients; null until it listens.</summary>
    public Uri? ClientAddress { get; set; }

    /// <summary>The checksum of its Prometheus configuration and rule files; 0 if it has none.</summary>
    internal ulong ConfigChecksum { get; set; }

    /// <summary>Its URL for other nodes; null until it listens.</summary>
    public Uri? ClusterAddress { get; set; }

    /// <summary>The configured host, and the port unless it is 0, at which other nodes reach it; null for none.</summary>
    internal DnsEndPoint? Advertise { get; init; }

    /// <summary>The host under which its cluster knew it at the last run; null for a new member, and in a standby pair.</summary>
    internal string? RegisteredHost { get; set; }

    private string Host => field ??= Advertise?.Host ?? OwnHostName.Choose(RegisteredHost);

    /// <summary>Returns the advertised URL of a listener: a wildcard address is replaced by the machine name.</summary>
    public static Uri Reachable(Uri listening) => WithoutWildcard(listening, () => Environment.MachineName);

    /// <summary>Sets <see cref="ClientAddress"/> from the URL of its listener.</summary>
    internal void AdvertiseClientPort(Uri listening) => ClientAddress = WithoutWildcard(listening, () => Host);

    /// <summary>Sets <see cref="ClusterAddress"/> from the URL of its listener.</summary>
    internal void AdvertiseClusterPort(Uri listening) => ClusterAddress = Advertise is null
        ? WithoutWildcard(listening, () => Host)
        : new UriBuilder(listening) { Host = Host, Port = Advertise.Port > 0 ? Advertise.Port : listening.Port }.Uri;

    /// <summary>Returns the current status as a probe message.</summary>
    internal Node Describe() => new()
    {
        Id = id.ToString(),
        Version = version,
        ClientAddress = $"{ClientAddress}",
        ClusterAddress = $"{ClusterAddress}",
        Follows = $"{Follows}",
        TimeMs = time.GetUtcNow().ToUnixTimeMilliseconds(),
        Task = Task,
        ConfigChecksum = ConfigChecksum,
        TierFault = TierFault() ?? "",
        Member = MemberState(),
        CompleteThroughMs = CompleteThrough()?.ToUnixTimeMilliseconds() ?? 0,
        SilentMs = { ContactAges().ToDictionary(member => member.Key, member => (long)member.Value.TotalMilliseconds) },
    };

    private static Uri WithoutWildcard(Uri listening, Func<string> host)
    {
        ArgumentNullException.ThrowIfNull(listening);
        bool isWildcard = IPAddress.TryParse(listening.Host, out IPAddress? ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));
        return isWildcard ? new UriBuilder(listening) { Host = host() }.Uri : listening;
    }
}
