using Tsdb.Model.Samples;

namespace Tsdb.Model.Reading;

/// <summary>Describes a run of samples before it is decoded.</summary>
/// <param name="Kind">The sample type.</param>
/// <param name="Count">The number of samples; at least 1.</param>
/// <param name="MinTimeNs">A bound at or before the first sample's timestamp.</param>
/// <param name="MaxTimeNs">A bound at or after the last sample's timestamp.</param>
/// <param name="TimestampColumnId">Equal ids mean equal timestamp columns; 0 means unknown.</param>
internal readonly record struct ColumnRun(SampleKind Kind, int Count, long MinTimeNs, long MaxTimeNs, ulong TimestampColumnId)
{
    /// <summary>The largest magnitude of a small integer.</summary>
    public const long LargestSmallInteger = 1L << 31;

    /// <summary>True if every value is known to be an integer of magnitude at most <see cref="LargestSmallInteger"/> and not -0. False means unknown.</summary>
    public bool AreSmallIntegers { get; init; }

    /// <summary>The statistics, if they are known without decoding.</summary>
    internal RunStatistics? Statistics { get; init; }

    /// <summary>Set if the run is a whole local chunk with statistics. Its bounds are then the times of its first and last sample.</summary>
    internal ChunkSummary? Summary { get; init; }

    /// <summary>True if it has only <see cref="Statistics"/>, and cannot be read. See <see cref="SeriesSelection.SummaryStepNs"/>.</summary>
    internal bool IsSummary { get; init; }
}
