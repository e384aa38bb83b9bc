namespace Tsdb.Query.Results;

/// <summary>The resource usage of a query.</summary>
internal sealed class QueryStatistics
{
    /// <summary>Samples read from storage.</summary>
    public long SamplesRead { get; internal set; }

    /// <summary>Series read from storage; one read by two selectors counts twice.</summary>
    public long SeriesRead { get; internal set; }

    /// <summary>The peak number of samples held in memory.</summary>
    public long PeakSamples { get; internal set; }

    /// <summary>The peak number of sample bytes held in memory.</summary>
    public long PeakBytes { get; internal set; }

    /// <summary>The planning time, including series lookup.</summary>
    public TimeSpan PlanningTime { get; internal set; }

    /// <summary>True if any sample read was a native histogram.</summary>
    internal bool HasReadHistograms { get; set; }

    /// <summary>True if <c>topk</c> or <c>bottomk</c> chose among equal values, which it does by the order of the series.</summary>
    internal bool HasBrokenTies { get; set; }

    /// <summary>True if some steps were taken from the result cache.</summary>
    internal bool HasCachedSteps { get; set; }

    /// <summary>Adds the read counts of another instance and resets them there.</summary>
    internal void MoveFrom(QueryStatistics other)
    {
        SamplesRead += other.SamplesRead;
        SeriesRead += other.SeriesRead;
        HasReadHistograms |= other.HasReadHistograms;
        other.SamplesRead = 0;
        other.SeriesRead = 0;
    }
}
