namespace Tsdb.Model.Writing;

/// <summary>What the owners of a routed batch's series have reported. Complete once the batch was awaited.</summary>
internal class RoutedWrite
{
    private const int MaxErrors = 100;

    /// <summary>Set before the batch is awaited if it is never retried. An owner that is low on memory then rejects only its new series.</summary>
    public bool IsNeverRetried { get; set; }

    /// <summary>The number of series that were rejected, in whole or in part.</summary>
    public long RejectedSeries { get; set; }

    /// <summary>The number of appended floats that were not stored.</summary>
    public long RejectedFloats { get; set; }

    /// <summary>The number of appended histograms that were not stored.</summary>
    public long RejectedHistograms { get; set; }

    /// <summary>The number of data points in deferred operations that were not stored.</summary>
    public long RejectedDeferred { get; set; }

    /// <summary>The number of samples that deferred operations wrote.</summary>
    public long DeferredSamples { get; set; }

    /// <summary>The first rejected series in PromQL syntax, each with its reason.</summary>
    public List<(string Series, string Reason)> Errors { get; } = [];

    /// <summary>Adds the report of another owner.</summary>
    public void Add(RoutedWrite other)
    {
        RejectedSeries += other.RejectedSeries;
        RejectedFloats += other.RejectedFloats;
        RejectedHistograms += other.RejectedHistograms;
        RejectedDeferred += other.RejectedDeferred;
        DeferredSamples += other.DeferredSamples;
        Errors.AddRange(other.Errors.Take(MaxErrors - Errors.Count));
    }
}
