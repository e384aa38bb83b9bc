using System.Net;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Nodes;

/// <summary>What this node tells others of itself. Safe for concurrent use.</summary>
/// <param name="id">Its id.</param>
/// <param name="version">The program's version.</param>
/// <param name="time">Its clock.</param>
public sealed class LocalNode(NodeId id, string version, TimeProvider time)
{
    /// <summary>Its id.</summary>
    public NodeId Id => id;

    /// <summary>The node it follows; null for one that takes writes itself.</summary>
    public Uri? Follows { get; set; }

    /// <summary>What it does, for a person.</summary>
    public string Task { get; set; } = "is starting";

    /// <summary>Tells up to when it has all that the followed node had; null when it follows none, or that is not known.</summary>
    public Func<DateTimeOffset?> CompleteThrough { get; set; } = () => null;

    /// <summary>Tells how long ago it heard of other members, by their numbers.</summary>
    public Func<IEnumerable<KeyValuePair<uint, TimeSpan>>> Silence { get; set; } = () => [];

    /// <summary>Returns its replication state; null for a node that is no member of a cluster.</summary>
    internal Func<MemberState?> MemberState { get; set; } = () => null;

    /// <summary>Where clients reach it; null as long as they do not. See <see cref="Reachable"/>.</summary>
    public Uri? ClientAddress { get; set; }

    /// <summary>Where nodes reach it; null as long as they do not.</summary>
    public Uri? ClusterAddress { get; set; }

    /// <summary>The address others reach a listener by: one that listens on every address of the machine is reached by the machine's name.</summary>
    public static Uri Reachable(Uri listening)
    {
        ArgumentNullException.ThrowIfNull(listening);
        bool isEvery = IPAddress.TryParse(listening.Host, out IPAddress? ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));
        return isEvery ? new UriBuilder(listening) { Host = Environment.MachineName }.Uri : listening;
    }

    /// <summary>Describes it at this moment.</summary>
    internal Node Describe() => new()
    {
        Id = id.ToString(),
        Version = version,
        ClientAddress = $"{ClientAddress}",
        ClusterAddress = $"{ClusterAddress}",
        Follows = $"{Follows}",
        TimeMs = time.GetUtcNow().ToUnixTimeMilliseconds(),
        Task = Task,
        Member = MemberState(),
        CompleteThroughMs = CompleteThrough()?.ToUnixTimeMilliseconds() ?? 0,
        SilentMs = { Silence().ToDictionary(member => member.Key, member => (long)member.Value.TotalMilliseconds) },
    };
}
