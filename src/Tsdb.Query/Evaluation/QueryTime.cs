using Tsdb.Model.Time;

namespace Tsdb.Query.Evaluation;

/// <summary>
/// A time since the Unix epoch, or a step width, as milliseconds (PromQL's unit) plus a sub-millisecond remainder that .NET callers may pass.
/// </summary>
/// <remarks>Not a single count of nanoseconds, because a query may name times outside that 64-bit range.</remarks>
/// <param name="Ms">Milliseconds, rounded toward negative infinity.</param>
/// <param name="FractionNs">The remainder, from 0 to 999,999 ns.</param>
internal readonly record struct QueryTime(long Ms, int FractionNs = 0)
{
    /// <summary>The time in nanoseconds, clamped to the 64-bit range.</summary>
    public long ClampedNs => Timestamps.AddSaturating(Timestamps.FromMilliseconds(Ms), FractionNs);

    /// <summary>The time in nanoseconds.</summary>
    public Int128 ExactNs => ((Int128)Ms * Timestamps.NsPerMillisecond) + FractionNs;

    /// <summary>Converts a time without loss.</summary>
    public static QueryTime Of(DateTimeOffset time) => new(time.ToUnixTimeMilliseconds(), FractionOf(time.UtcTicks));

    /// <summary>Converts a positive step width without loss.</summary>
    public static QueryTime Of(TimeSpan step) => new(step.Ticks / TimeSpan.TicksPerMillisecond, FractionOf(step.Ticks));

    /// <summary>Converts the time back.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is outside the years 1 to 9999.</exception>
    public DateTimeOffset ToDateTimeOffset() => DateTimeOffset.FromUnixTimeMilliseconds(Ms).AddTicks(FractionNs / TimeSpan.NanosecondsPerTick);

    private static int FractionOf(long ticks) => (int)(ticks % TimeSpan.TicksPerMillisecond * TimeSpan.NanosecondsPerTick);
}
