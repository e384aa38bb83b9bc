namespace Tsdb.Ingest.PrometheusData;

/// <summary>The data of one series from the WAL, WBL and head chunks. Not thread-safe.</summary>
internal sealed class HeadSeries
{
    /// <summary>Canonical labels; null until a series record is read.</summary>
    public byte[]? Labels { get; set; }

    /// <summary>Samples that came in order; those before the end of the blocks are in blocks, if they were not deleted.</summary>
    public SampleSeries InOrder { get; } = new();

    /// <summary>Samples that came out of order, of any time.</summary>
    public SampleSeries OutOfOrder { get; } = new();

    /// <summary>The tombstones.</summary>
    public List<DeletedInterval> Deleted { get; } = [];

    /// <summary>The timestamp of the last sample accepted from the WAL.</summary>
    public long LastLoggedMs { get; set; } = long.MinValue;
}
