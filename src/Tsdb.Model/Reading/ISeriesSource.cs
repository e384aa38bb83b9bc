using Tsdb.Model.Rollups;

namespace Tsdb.Model.Reading;

/// <summary>The query engine's interface to storage. Safe for concurrent use.</summary>
internal interface ISeriesSource
{
    /// <summary>Opens a cursor over the matching series and their samples in a time range.</summary>
    /// <remarks>
    /// The cursor sees a consistent snapshot: everything appended before this call and, per series, a prefix of later appends. It may return series with no
    /// samples in the range. Each series is returned once, in unspecified order.
    /// </remarks>
    ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken);

    /// <summary>The rollups of the same series; null if the source has none.</summary>
    IRollupSource? Rollups => null;

    /// <summary>Reports changes to the samples; null if the source does not track them, so that results cannot be cached.</summary>
    internal ISourceChanges? Changes => null;

    /// <summary>Returns the present moment, for <see cref="SeriesSelection.ReadPoint"/> in any namespace of the same data; null if it has none.</summary>
    /// <param name="hidesLaterWrites">False to hide only later deletions, which costs the writers nothing.</param>
    internal IReadPoint? TakeReadPoint(bool hidesLaterWrites = true) => null;

    /// <summary>Selects the rows of a table with many short series, in both namespaces; null if reading its series is as fast.</summary>
    internal IRowSet? SelectRows(RowQuery query, CancellationToken cancellationToken) => null;

    /// <summary>Returns a hash for each field: those with equal ones have samples with the same tags and times, all numbers below 2⁵³.</summary>
    /// <returns>Null for a field, or for all, if that is not known without reading them.</returns>
    internal ulong?[]? HashTimes(RowQuery query, CancellationToken cancellationToken) => null;

    /// <summary>Collects the distinct label names of the matching series that have data in the range, sorted bytewise.</summary>
    IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken);

    /// <summary>Collects the distinct values of a label across the matching series that have data in the range, sorted bytewise.</summary>
    IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken);
}
