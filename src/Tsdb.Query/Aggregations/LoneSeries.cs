namespace Tsdb.Query.Aggregations;

/// <summary>What an aggregation makes of a group that has one series.</summary>
internal enum LoneSeries
{
    /// <summary>Something else than that series.</summary>
    Changed,

    /// <summary>That series.</summary>
    Unchanged,

    /// <summary>That series added to zero, which makes 0 of -0.</summary>
    AddedToZero,
}
