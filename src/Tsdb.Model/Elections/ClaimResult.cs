namespace Tsdb.Model.Elections;

/// <summary>The answer to a <see cref="ReplicaClaim"/>.</summary>
/// <param name="Election">The cluster's election, which is durable; null if the cluster is new, and only observed or one too many.</param>
/// <param name="IsConfirmed">False if the elected replica has sent nothing since the primary started or took over, and so may be long gone.</param>
/// <param name="ValidFor">How long the caller may go without another claim for this replica.</param>
internal sealed record ClaimResult(Election? Election, bool IsConfirmed, TimeSpan ValidFor);
