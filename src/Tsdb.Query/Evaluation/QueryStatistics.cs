namespace Tsdb.Query.Results;

/// <summary>The resource usage of a query.</summary>
public sealed class QueryStatistics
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

    /// <summary>Adds the read counts of another instance and resets them there.</summary>
    internal void MoveFrom(QueryStatistics other)
    {
        SamplesRead += other.SamplesRead;
        SeriesRead += other.SeriesRead;
        other.SamplesRead = 0;
        other.SeriesRead = 0;
    }
}
