namespace Tsdb.Storage.Head.Shards;

/// <summary>
/// Detects series churn from series and sample counts, so that a memtable is frozen early and inactive series can be evicted. A short-lived series uses little
/// memtable space, so a full memtable would hold hundreds of thousands of them.
/// </summary>
/// <remarks>
/// Churn means that new series keep arriving although existing ones already have several samples each. An initial load is not churn, because each series has
/// one sample while it lasts. Neither is a stable set, nor one written at mixed intervals, where first appearances taper off. There is no per-sample work. Not
/// thread-safe: the shard lock guards it.
/// </remarks>
internal sealed class ChurnMeter
{
    /// <summary>The minimum series count for churn: a smaller memtable is not worth a block.</summary>
    public const long MinSeries = 50_000;

    private const int SamplesPerSeries = 2; // the average at which the active series have been written again

    // In an initial load over several connections, the second samples of many series overtake the first samples of others, which take longer to add.
    private const double SamplesBeforeChurn = 2.5;

    private const int GrowthShare = 8;      // churn requires 1/8 of the series to be new
    private const int WindowShare = 4;      // within a window of 1/4 more samples

    private long _series;
    private long _samplesAtEnd;    // of the current window
    private long _seriesAtStart;   // of the current window

    /// <summary>Starts with a memtable that may already hold series.</summary>
    public ChurnMeter(long series = 0) => Reset(series);

    /// <summary>True when the memtable should be frozen; stays so until <see cref="Reset"/>.</summary>
    public bool IsDue { get; private set; }

    /// <summary>Resets the meter for a new memtable.</summary>
    /// <param name="series">The number of series it already holds.</param>
    public void Reset(long series = 0)
    {
        _series = series;
        _seriesAtStart = series;
        _samplesAtEnd = 0;
        IsDue = false;
    }

    /// <summary>Records a batch.</summary>
    /// <param name="newSeries">The number of series written to the memtable for the first time.</param>
    /// <param name="samples">The memtable's current sample count.</param>
    public void Observe(int newSeries, long samples)
    {
        _series += newSeries;

        // Check on every batch, not only at the end of the window, or replacement series would be frozen together with the series they replace.
        long growth = _series - _seriesAtStart;
        IsDue |= _series >= MinSeries && growth * GrowthShare >= _series && samples >= _series * SamplesBeforeChurn;
        if (samples >= _samplesAtEnd)
        {
            _seriesAtStart = _series;
            _samplesAtEnd = samples + (samples / WindowShare);
        }
    }

    /// <summary>True if the memtable's series average at least 2 samples, so that series not written since the rotation are probably inactive.</summary>
    /// <param name="samples">The memtable's sample count.</param>
    public bool AreSeriesRewritten(long samples) => samples >= _series * SamplesPerSeries;
}
