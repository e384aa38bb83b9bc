using System.Globalization;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Time;

/// <summary>Formats durations as InfluxDB's responses do: <c>168h0m0s</c>.</summary>
internal static class DurationText
{
    public static string Of(long nanoseconds)
    {
        (long minutes, long rest) = Math.DivRem(nanoseconds, 60 * Timestamps.NsPerSecond);
        string seconds = ((decimal)rest / Timestamps.NsPerSecond).ToString("0.#########", CultureInfo.InvariantCulture);
        return minutes >= 60 ? $"{minutes / 60}h{minutes % 60}m{seconds}s" : minutes > 0 ? $"{minutes}m{seconds}s" : $"{seconds}s";
    }
}
