namespace Tsdb.Query.Results;

/// <summary>The measured cost of a plan node, including its children.</summary>
internal sealed class PlanMeasurement
{
    /// <summary>The time spent on the query's main thread.</summary>
    public TimeSpan Elapsed { get; internal set; }

    /// <summary>The number of series produced.</summary>
    public long Series { get; internal set; }

    /// <summary>The number of samples read from storage.</summary>
    public long Samples { get; internal set; }

    /// <summary>The peak memory of the whole query, sampled each time this node produced a series.</summary>
    public long PeakBytes { get; internal set; }
}
