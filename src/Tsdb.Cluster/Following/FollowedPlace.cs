using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>How far a node has followed another one.</summary>
/// <param name="Places">In the log of each of its shards.</param>
/// <param name="Own">Where this node's own log has at least all that comes after those places; empty for a copy, which has no log yet.</param>
/// <param name="CompleteThrough">All that was on its disk at this time, by its clock, is applied; null when that is not known yet.</param>
/// <param name="Term">The term it was in.</param>
internal sealed record FollowedPlace(IReadOnlyList<LogPlace> Places, IReadOnlyList<LogPlace> Own, DateTimeOffset? CompleteThrough, ulong Term)
{
    /// <summary>The primary's high watermark; null if it is unknown.</summary>
    public IReadOnlyList<LogPlace>? Committed { get; init; }

    /// <summary>True until the replica has applied all that a new primary held when they connected.</summary>
    public bool IsCatchingUp { get; init; }
}
