using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Nodes;

/// <summary>The last known status of a node. Values that it has not reported are empty.</summary>
public sealed record NodeStatus
{
    /// <summary>The node id.</summary>
    public string Id { get; init; } = "";

    /// <summary>The program version.</summary>
    public string Version { get; init; } = "";

    /// <summary>The URL for clients.</summary>
    public string ClientAddress { get; init; } = "";

    /// <summary>The URL for other nodes.</summary>
    public required string ClusterAddress { get; init; }

    /// <summary>The URL of the primary that it replicates from; empty if it has none.</summary>
    public string Follows { get; init; } = "";

    /// <summary>A human-readable description of its current role.</summary>
    public string Task { get; init; } = "";

    /// <summary>The time up to which it had all of the primary's writes; null if that is unknown or it has no primary.</summary>
    public DateTimeOffset? CompleteThrough { get; init; }

    /// <summary>The time of the last contact; null if there was none.</summary>
    public DateTimeOffset? Heard { get; init; }

    /// <summary>How far its clock was ahead of this node's.</summary>
    public TimeSpan ClockAhead { get; init; }

    /// <summary>Why the last call to it failed; null if it succeeded.</summary>
    public string? Trouble { get; init; }

    /// <inheritdoc cref="LocalNode.ConfigChecksum"/>
    internal ulong ConfigChecksum { get; init; }

    /// <summary>Why it cannot read some of its tiered samples; null if it can.</summary>
    internal string? TierError { get; init; }

    /// <summary>Converts a probe message.</summary>
    /// <param name="node">The message.</param>
    /// <param name="now">The current time on this node.</param>
    internal static NodeStatus Of(Node node, DateTimeOffset now) => new()
    {
        Id = node.Id,
        Version = node.Version,
        ClientAddress = node.ClientAddress,
        ClusterAddress = node.ClusterAddress,
        Follows = node.Follows,
        Task = node.Task,
        TierError = node.TierFault.Length == 0 ? null : node.TierFault,
        ConfigChecksum = node.ConfigChecksum,
        CompleteThrough = node.CompleteThroughMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(node.CompleteThroughMs),
        Heard = now,
        ClockAhead = DateTimeOffset.FromUnixTimeMilliseconds(node.TimeMs) - now,
    };
}
