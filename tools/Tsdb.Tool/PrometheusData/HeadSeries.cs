namespace Tsdb.Tool.PrometheusData;

/// <summary>The data of one series from the WAL, WBL and head chunks. Not thread-safe.</summary>
internal sealed class HeadSeries
{
    /// <summary>Canonical labels; null until a series record is read.</summary>
    public byte[]? Labels { get; set; }

    /// <summary>The in-order samples. Samples before the end of the blocks are also in blocks, unless they were deleted.</summary>
    public SampleSeries InOrder { get; } = new();

    /// <summary>The out-of-order samples, with any timestamp.</summary>
    public SampleSeries OutOfOrder { get; } = new();

    /// <summary>The tombstones.</summary>
    public List<DeletedInterval> Deleted { get; } = [];

    /// <summary>The timestamp of the last sample accepted from the WAL.</summary>
    public long LastLoggedMs { get; set; } = long.MinValue;
}
