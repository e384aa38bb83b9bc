namespace Tsdb.Query.Functions;

/// <summary>How a function treats the metric names of its input.</summary>
internal enum MetricNameUse : byte
{
    /// <summary>Results have no name, because they are derived values.</summary>
    Dropped,

    /// <summary>Results have the name of the series they come from.</summary>
    Kept,

    /// <summary>The function may rewrite the name like any label, so its output series may differ only in their names.</summary>
    Changed,
}
