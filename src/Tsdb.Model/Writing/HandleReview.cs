namespace Tsdb.Model.Writing;

/// <summary>The result of reviewing cached series handles.</summary>
/// <param name="Trust">Whether the handles are still valid.</param>
/// <param name="Moment">An opaque epoch to pass to the next review.</param>
internal readonly record struct HandleReview(HandleTrust Trust, long Moment);
