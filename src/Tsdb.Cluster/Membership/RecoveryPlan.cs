namespace Tsdb.Cluster.Membership;

/// <summary>What a forced recovery does, and what it may lose.</summary>
/// <param name="Removed">The members that are removed because there is no quorum.</param>
/// <param name="MayLose">Which acknowledged writes may be lost, in sentences.</param>
public sealed record RecoveryPlan(IReadOnlyList<string> Removed, string MayLose);
