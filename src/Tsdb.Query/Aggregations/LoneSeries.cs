namespace Tsdb.Query.Aggregations;

/// <summary>The result of aggregating a single-series group.</summary>
internal enum LoneSeries
{
    /// <summary>Differs from the series.</summary>
    Changed,

    /// <summary>The series itself.</summary>
    Unchanged,

    /// <summary>The series plus zero, which turns -0 into 0.</summary>
    AddedToZero,
}
