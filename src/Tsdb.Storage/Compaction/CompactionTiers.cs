using Tsdb.Model.Time;

namespace Tsdb.Storage.Compaction;

/// <summary>The aligned time windows that blocks grow to: 1 day, then 8 times longer per tier.</summary>
/// <remarks>
/// The longest is 512 days, so that sparse data does not produce thousands of blocks. Windows are aligned to the Unix epoch, so each nests within one of the
/// next tier.
/// </remarks>
internal static class CompactionTiers
{
    /// <summary>The tier of the shortest window.</summary>
    public const int Day = 0;

    /// <summary>The 8-day tier. Only sparse blocks are compacted beyond it.</summary>
    public const int Longest = 1;

    /// <summary>The tier of the longest window.</summary>
    public const int Sparse = 3;

    /// <summary>A window with fewer samples is not split into those of a shorter tier.</summary>
    public const long DenseSamples = 1 << 20;

    private const long DayNs = 86_400 * Timestamps.NsPerSecond;

    /// <summary>The length of a tier's windows.</summary>
    public static long LengthNsOf(int tier) => DayNs << (3 * tier);

    /// <summary>The number of the window of a tier that holds a timestamp.</summary>
    public static long WindowOf(int tier, long timestampNs)
    {
        long lengthNs = LengthNsOf(tier);
        long quotient = timestampNs / lengthNs;
        return quotient * lengthNs > timestampNs ? quotient - 1 : quotient;
    }

    /// <summary>Returns a window's time range, saturating at the 64-bit limits.</summary>
    public static TimeRange RangeOf(int tier, long window)
    {
        Int128 startNs = (Int128)window * LengthNsOf(tier);
        return new TimeRange(Saturate(startNs), Saturate(startNs + LengthNsOf(tier) - 1));
    }

    /// <summary>
    /// Returns the lowest tier, at least <paramref name="from"/>, with a window that contains the range; greater than <see cref="Sparse"/> if there is none.
    /// </summary>
    public static int TierHolding(TimeRange range, int from)
    {
        int tier = from;
        while (tier <= Sparse && WindowOf(tier, range.MinTimeNs) != WindowOf(tier, range.MaxTimeNs))
        {
            tier++;
        }

        return tier;
    }

    private static long Saturate(Int128 timestampNs) => (long)Int128.Clamp(timestampNs, long.MinValue, long.MaxValue);
}
