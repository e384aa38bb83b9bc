namespace Tsdb.Cluster.Following;

/// <summary>The result of a promotion.</summary>
/// <param name="Followed">The address of the former primary; this node's own if it accepted its data loss.</param>
/// <param name="CompleteThrough">This node holds everything that the former primary had on disk at this time; null if unknown.</param>
/// <param name="At">The time of the promotion: writes between the two times may be missing.</param>
public sealed record Promotion(string Followed, DateTimeOffset? CompleteThrough, DateTimeOffset At);
