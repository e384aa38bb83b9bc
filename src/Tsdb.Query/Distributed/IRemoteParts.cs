using Tsdb.Model.Placement;
using Tsdb.Model.Reading;

namespace Tsdb.Query.Distributed;

/// <summary>A series source that is spread over shard groups, which can evaluate parts of a query on their own series. Safe for concurrent use.</summary>
internal interface IRemoteParts
{
    /// <summary>Has each group run <see cref="QueryEngine.EvaluatePart"/>, and completes when all have finished. Each series is read by exactly one.</summary>
    /// <param name="tenant">The tenant.</param>
    /// <param name="request">A serialized <see cref="PartRequest"/>.</param>
    /// <param name="notes">Receives warnings about groups that are omitted or may be stale.</param>
    /// <param name="cancellationToken">Cancels the evaluation, and the transfer of its results.</param>
    /// <returns>The name and the result of each group. The caller disposes the streams.</returns>
    Task<(string Group, Stream Result)[]> EvaluateAsync(TenantId tenant, byte[] request, ReadingNotes notes, CancellationToken cancellationToken);
}
