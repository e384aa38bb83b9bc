namespace Tsdb.Storage.Telemetry;

/// <summary>The latest durations, for the quantiles of a Prometheus summary, which the exporter has no instrument for. Safe for concurrent use.</summary>
internal sealed class RecentDurations(TimeProvider time)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10); // as in Prometheus

    private readonly Lock _gate = new(); // guards the fields below
    private readonly (long At, double Seconds)[] _ring = new (long, double)[1024];
    private long _count;

    public void Add(double seconds)
    {
        lock (_gate)
        {
            _ring[_count++ % _ring.Length] = (time.GetTimestamp(), seconds);
        }
    }

    /// <summary>Returns a quantile; NaN if there is no recent duration.</summary>
    public double Quantile(double rank)
    {
        (long At, double Seconds)[] entries;
        lock (_gate)
        {
            entries = _ring[..(int)Math.Min(_count, _ring.Length)];
        }

        double[] sorted = [.. entries.Where(entry => time.GetElapsedTime(entry.At) <= MaxAge).Select(entry => entry.Seconds).Order()];
        return sorted is [] ? double.NaN : sorted[(int)Math.Ceiling(rank * sorted.Length) - 1];
    }
}
