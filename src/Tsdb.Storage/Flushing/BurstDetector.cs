namespace Tsdb.Storage.Flushing;

/// <summary>Detects the end of a burst of writes, such as an import, whose WAL and memtables would otherwise stay for hours. Not thread-safe.</summary>
/// <param name="time">The clock.</param>
/// <param name="recovered">The samples that startup has replayed into the memtables.</param>
internal sealed class BurstDetector(TimeProvider time, long recovered)
{
    private const long MinSamples = 1 << 20;
    private const int MinSamplesPerSeries = 100; // so that a slow scrape of many series is no burst
    private const int CalmFraction = 20; // of the peak rate

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(50);

    private long _windowStart = time.GetTimestamp();
    private long _appendedBeforeWindow;
    private long _appendedBeforeBurst;

    // A restart may have interrupted a burst, so the replayed samples count as the window before the first. They may be only the last part of the
    // burst, and so need no minimum per series. A steady load thus causes at most one early flush, of memtables that have taken 1,000 s to fill.
    private bool _isResumed = recovered >= MinSamples;
    private double _peakRate = recovered >= MinSamples ? recovered / Window.TotalSeconds : 0;

    /// <summary>True if the writes since the last calm window are enough for a burst, as of the last <see cref="HasEnded"/>.</summary>
    public bool IsOngoing { get; private set; }

    /// <summary>Returns true once per burst, after a window with few writes. Call periodically.</summary>
    /// <param name="appended">The number of samples written so far.</param>
    /// <param name="seriesCount">The number of series in memory.</param>
    public bool HasEnded(long appended, long seriesCount)
    {
        IsOngoing = _isResumed || appended - _appendedBeforeBurst >= Math.Max(MinSamples, MinSamplesPerSeries * seriesCount);
        TimeSpan elapsed = time.GetElapsedTime(_windowStart);
        if (elapsed < Window)
        {
            return false;
        }

        double rate = (appended - _appendedBeforeWindow) / elapsed.TotalSeconds;
        _windowStart = time.GetTimestamp();
        _appendedBeforeWindow = appended;
        _peakRate = Math.Max(_peakRate, rate);
        if (rate * CalmFraction > _peakRate)
        {
            return false;
        }

        _appendedBeforeBurst = appended;
        _peakRate = 0;
        _isResumed = false;
        return IsOngoing;
    }
}
