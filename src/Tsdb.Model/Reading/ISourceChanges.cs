using Tsdb.Model.Placement;
using Tsdb.Model.Time;

namespace Tsdb.Model.Reading;

/// <summary>Tells a cache for which times a source may return other samples than it did before. Safe for concurrent use.</summary>
internal interface ISourceChanges
{
    /// <summary>Returns a mark for the present. <see cref="Since"/> reports every completed change that a later read has missed.</summary>
    long Mark();

    /// <summary>Returns ascending, disjoint ranges that cover all changes after a mark, and possibly more.</summary>
    List<TimeRange> Since(long mark);

    /// <summary>The time before which a tenant's samples may have expired or been replaced by rollups, which <see cref="Since"/> does not report.</summary>
    long RetentionHorizonNs(TenantId tenant);
}
