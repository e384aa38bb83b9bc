namespace Tsdb.Embedded.Forwarding;

/// <summary>The sum of all that forwarding could not deliver to its target.</summary>
/// <param name="Values">The values that the target rejected, or that line protocol cannot express.</param>
/// <param name="Ranges">How often unsent values expired, were deleted or were corrupt. Their number is unknown.</param>
/// <param name="From">No lost value has an earlier timestamp.</param>
/// <param name="To">No lost value has a later timestamp.</param>
/// <param name="LastReason">The cause of the last loss.</param>
/// <param name="LastTime">When that was noticed.</param>
public sealed record ForwardingLoss(long Values, long Ranges, DateTimeOffset From, DateTimeOffset To, string LastReason, DateTimeOffset LastTime);
