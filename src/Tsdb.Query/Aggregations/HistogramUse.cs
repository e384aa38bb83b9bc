namespace Tsdb.Query.Aggregations;

/// <summary>How a grouping aggregation handles histograms.</summary>
internal enum HistogramUse : byte
{
    /// <summary>They are removed from the input.</summary>
    Ignored,

    /// <summary>They are counted like floats.</summary>
    Counted,

    /// <summary>They are added up.</summary>
    Summed,

    /// <summary>They are averaged.</summary>
    Averaged,
}
