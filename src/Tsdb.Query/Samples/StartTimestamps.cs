namespace Tsdb.Query.Samples;

/// <summary>Interprets the start timestamps of two consecutive samples. 0 means unknown.</summary>
internal static class StartTimestamps
{
    /// <summary>Returns true if the counter was reset between two samples.</summary>
    /// <remarks>
    /// A start timestamp equal to the previous sample's timestamp indicates either a delta or a cumulative series with an unknown start. It is treated as a
    /// delta if the previous sample had a plausible start timestamp.
    /// </remarks>
    public static bool IsReset(long previousStartNs, long previousNs, long startNs, long timestampNs)
    {
        if (startNs == 0 || startNs >= timestampNs || startNs < previousNs)
        {
            return false;
        }

        return startNs > previousNs || (previousStartNs != 0 && previousStartNs < previousNs);
    }

    /// <summary>Returns true if a sample's start precedes the previous sample but differs from that sample's start.</summary>
    public static bool Overlaps(long previousStartNs, long previousNs, long startNs) =>
        startNs != 0 && startNs < previousNs && startNs != previousStartNs;
}
