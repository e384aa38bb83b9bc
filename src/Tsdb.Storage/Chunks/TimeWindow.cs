using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks;

/// <summary>The UTC-aligned two-hour windows that in-order chunks cross only if their series is sparse.</summary>
internal static class TimeWindow
{
    /// <summary>The window length. Blocks depend on it, so it must never change for a data directory.</summary>
    public const long LengthNs = 2 * 3600 * Timestamps.NsPerSecond;

    /// <summary>Returns the start of the window that contains a timestamp, saturating at the 64-bit limit.</summary>
    public static long StartOf(long timestampNs)
    {
        long rest = timestampNs % LengthNs;
        return Timestamps.AddSaturating(timestampNs, -(rest < 0 ? rest + LengthNs : rest));
    }

    /// <summary>Returns the inclusive end of the window that contains a timestamp, saturating at the 64-bit limit.</summary>
    public static long EndOf(long timestampNs)
    {
        long rest = timestampNs % LengthNs;
        return Timestamps.AddSaturating(timestampNs, LengthNs - 1 - (rest < 0 ? rest + LengthNs : rest));
    }
}
