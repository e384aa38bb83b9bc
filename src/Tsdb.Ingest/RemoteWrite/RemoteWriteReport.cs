namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The result of a remote-write request.</summary>
internal sealed record RemoteWriteReport
{
    /// <summary>The number of float samples appended.</summary>
    public long WrittenSamples { get; init; }

    /// <summary>The number of native histograms appended.</summary>
    public long WrittenHistograms { get; init; }

    /// <summary>The number of rejected samples and histograms, including those not in <see cref="Errors"/>.</summary>
    public long RefusedSamples { get; init; }

    /// <summary>The number of series rejected in whole or in part, including series without samples.</summary>
    public long RefusedSeries { get; init; }

    /// <summary>The number of exemplars stored.</summary>
    public long WrittenExemplars { get; init; }

    /// <summary>The number of exemplars dropped because exemplar storage is off or their labels are too long.</summary>
    public long DroppedExemplars { get; init; }

    /// <summary>What was accepted without being stored: the duplicates of HA replicas, and the series that relabeling drops.</summary>
    internal (long Samples, long Histograms, long Exemplars) Discarded { get; init; }

    /// <summary>The first rejections, in order.</summary>
    public IReadOnlyList<RemoteWriteError> Errors { get; init; } = [];

    /// <summary>True if nothing was rejected.</summary>
    public bool IsComplete => RefusedSeries == 0;

    /// <summary>
    /// The message for the client: <c>partial write: …</c> if samples were written, <c>unable to parse: …</c> if none were, and empty if nothing was rejected.
    /// </summary>
    public string Message
    {
        get
        {
            if (IsComplete)
            {
                return "";
            }

            long written = WrittenSamples + WrittenHistograms;
            string first = Errors.Count == 0 ? "" : $"; {Errors[0].Series}: {Errors[0].Reason}";
            string summary = $"{RefusedSeries} series rejected with {RefusedSamples} of {RefusedSamples + written} samples";
            return written > 0 ? $"partial write: {summary}, {written} samples written{first}" : $"unable to parse: {summary}{first}";
        }
    }
}
