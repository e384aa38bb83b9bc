using Tsdb.Model.Time;

namespace Tsdb.Query.Samples;

/// <summary>Converts timestamps to PromQL values.</summary>
internal static class SampleTime
{
    /// <summary>Seconds since the Unix epoch, truncated to milliseconds first because nanosecond timestamps exceed a double's 53 bits.</summary>
    public static double ToSeconds(long timestampNs) => Timestamps.ToMilliseconds(timestampNs) / 1000.0;
}
