namespace Tsdb.Storage.Head.Memtable;

/// <summary>
/// A size limit that grows with a memtable's series. Checkpoints and flushes cost time per series, so a fixed limit would make them more frequent per sample
/// as the series grow, until each sample paid for a whole label set.
/// </summary>
/// <param name="MinBytes">The limit for few series.</param>
/// <param name="BytesPerSeries">The limit per series; 0 for a fixed limit.</param>
/// <param name="MaxBytes">The upper bound.</param>
internal readonly record struct SizeLimit(long MinBytes, int BytesPerSeries = 0, long MaxBytes = long.MaxValue)
{
    public long For(long series) => Math.Clamp(series * BytesPerSeries, MinBytes, MaxBytes);
}
