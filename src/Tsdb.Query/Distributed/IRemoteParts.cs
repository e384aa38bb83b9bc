using Tsdb.Model.Placement;
using Tsdb.Model.Reading;

namespace Tsdb.Query.Distributed;

/// <summary>A series source that is spread over shard groups, which can evaluate parts of a query on their own series. Safe for concurrent use.</summary>
internal interface IRemoteParts
{
    /// <summary>Has each group run <see cref="QueryEngine.EvaluatePart"/>, in one call, and blocks for all. Each series is read by exactly one.</summary>
    /// <param name="tenant">The tenant.</param>
    /// <param name="parts">A part, and then any early ones, whose failure is no error.</param>
    /// <param name="point">The query's read point, if it has one.</param>
    /// <param name="notes">Receives warnings about groups that are omitted or may be stale.</param>
    /// <param name="cancellationToken">Cancels the evaluation, and the transfer of its results.</param>
    /// <returns>The name of each group and its result of each part, which may be null for an early one. The caller disposes the streams.</returns>
    (string Group, Stream?[] Results)[] Evaluate(
        TenantId tenant, PartRequest[] parts, IReadPoint? point, ReadingNotes notes, CancellationToken cancellationToken);
}
