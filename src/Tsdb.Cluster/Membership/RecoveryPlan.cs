namespace Tsdb.Cluster.Membership;

/// <summary>What a forced recovery does, and what it may lose.</summary>
/// <param name="Removed">The members that are removed because there is no quorum. If there are any, the server must restart.</param>
/// <param name="MayLose">Which acknowledged writes may be lost, in a sentence.</param>
public sealed record RecoveryPlan(IReadOnlyList<string> Removed, string MayLose);
