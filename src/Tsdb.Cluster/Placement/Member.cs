namespace Tsdb.Cluster.Placement;

/// <summary>One node of the cluster, as the shard map knows it.</summary>
internal sealed record Member
{
    /// <summary>Its name within the cluster.</summary>
    public MemberNumber Number { get; init; }

    /// <summary>Names its data folder, whatever address that is served from.</summary>
    public required Guid FolderId { get; init; }

    /// <summary>Where other members reach it, as <c>host:port</c>.</summary>
    public required string Address { get; init; }

    /// <summary>The URL under which other members call it.</summary>
    public Uri Url => new($"https://{Address}");

    /// <summary>Where clients reach it, as a URL.</summary>
    public string ClientAddress { get; init; } = "";

    /// <summary>What it shares its fate with, such as a rack or a building; empty when nobody said.</summary>
    public string Zone { get; init; } = "";

    /// <summary>What it is there for.</summary>
    public MemberRole Role { get; init; } = MemberRole.Data;

    /// <summary>The version of its program.</summary>
    public string Version { get; init; } = "";

    /// <summary>True when it shall lead nothing, as it is about to be stopped.</summary>
    public bool IsDrained { get; init; }
}
