namespace Tsdb.Cluster.Placement;

/// <summary>The role of a member. The values are part of the shard map format.</summary>
internal enum MemberRole : byte
{
    /// <summary>Votes and stores samples.</summary>
    Data = 1,

    /// <summary>Votes but stores no samples: the third voter beside two data nodes.</summary>
    Witness = 2,

    /// <summary>Neither votes nor stores samples; forwards writes and queries.</summary>
    Gateway = 3,
}
