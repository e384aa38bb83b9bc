namespace Tsdb.Query.Aggregations;

/// <summary>The kind of series that an aggregation produces.</summary>
internal enum AggregationYield : byte
{
    /// <summary>One for each group, with the group's labels.</summary>
    Groups,

    /// <summary>A subset of the input series, unchanged.</summary>
    InputSeries,

    /// <summary>One for each value of a group; the value becomes a label, which may be the metric name.</summary>
    Values,
}
