using Tsdb.Model.Histograms;

namespace Tsdb.Query.Histograms;

/// <summary>Detects counter resets between histograms.</summary>
internal static class HistogramResets
{
    /// <summary>Returns true if there was a reset between two samples, according to the hint or, if that is inconclusive, the counts.</summary>
    public static bool IsBetween(Histogram previous, Histogram current) => current.ResetHint switch
    {
        CounterResetHint.Reset => true,
        CounterResetHint.NotReset => false,
        _ => IsSeenBetween(previous, current),
    };

    /// <summary>Returns true if any count decreased or the layout changed in a way that implies a reset.</summary>
    public static bool IsSeenBetween(Histogram previous, Histogram current)
    {
        if (current.Count < previous.Count || current.HasCustomBounds != previous.HasCustomBounds)
        {
            return true;
        }

        if (!current.HasLayoutOf(previous))
        {
            if (current.HasCustomBounds)
            {
                HistogramLayout.TryMatch(ref previous, ref current, out _);
            }
            else if (current.Schema > previous.Schema || current.ZeroThreshold < previous.ZeroThreshold)
            {
                return true; // without a reset, buckets can only be merged
            }
            else
            {
                previous = HistogramLayout.WithZeroUpTo(previous, current.ZeroThreshold);
                if (!previous.ZeroThreshold.Equals(current.ZeroThreshold))
                {
                    return true;
                }

                previous = HistogramLayout.WithSchema(previous, current.Schema);
            }
        }

        return current.ZeroCount < previous.ZeroCount || current.Positive.HasDecreasedSince(previous.Positive)
            || current.Negative.HasDecreasedSince(previous.Negative);
    }
}
