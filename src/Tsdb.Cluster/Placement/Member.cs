namespace Tsdb.Cluster.Placement;

/// <summary>A member's entry in the shard map.</summary>
internal sealed record Member
{
    /// <summary>Its number, unique within the cluster.</summary>
    public MemberNumber Number { get; init; }

    /// <summary>Its node id, which belongs to the data directory and survives a change of address.</summary>
    public required Guid Id { get; init; }

    /// <summary>Its cluster address, as <c>host:port</c>.</summary>
    public required string Address { get; init; }

    /// <summary>The URL of its cluster port.</summary>
    public Uri Url => new($"https://{Address}");

    /// <summary>Its URL for clients.</summary>
    public string ClientAddress { get; init; } = "";

    /// <summary>Its failure domain, such as a rack or a building; empty if not configured.</summary>
    public string Zone { get; init; } = "";

    public MemberRole Role { get; init; } = MemberRole.Data;

    /// <summary>Its program version.</summary>
    public string Version { get; init; } = "";

    /// <summary>True if it is about to be stopped, and should not be the primary.</summary>
    public bool IsDrained { get; init; }

    /// <summary>True if a sharded cluster has chosen other voters.</summary>
    public bool IsNonVoter { get; init; }

    /// <summary>True if it is a Raft voter.</summary>
    public bool IsVoter => Role != MemberRole.Gateway && !IsNonVoter;
}
