namespace Tsdb.Model.Time;

/// <summary>A span of time, both ends included, in nanoseconds since the Unix epoch.</summary>
/// <param name="MinTimeNs">The first instant of the range.</param>
/// <param name="MaxTimeNs">The last instant of the range. The range is empty if this is before the first.</param>
public readonly record struct TimeRange(long MinTimeNs, long MaxTimeNs)
{
    /// <summary>The range that holds every timestamp.</summary>
    public static TimeRange All => new(long.MinValue, long.MaxValue);

    /// <summary>The inclusive range between two times. Times outside the 64-bit range, such as <see cref="DateTimeOffset.MinValue"/>, are clamped.</summary>
    public static TimeRange Between(DateTimeOffset start, DateTimeOffset end) => new(Saturated(start), Saturated(end));

    /// <summary>True when the range holds no instant.</summary>
    public bool IsEmpty => MaxTimeNs < MinTimeNs;

    /// <summary>Returns true if the ranges overlap.</summary>
    public bool Overlaps(TimeRange other) => MinTimeNs <= other.MaxTimeNs && other.MinTimeNs <= MaxTimeNs;

    /// <summary>Returns true if the range contains <paramref name="timestampNs"/>.</summary>
    public bool Contains(long timestampNs) => MinTimeNs <= timestampNs && timestampNs <= MaxTimeNs;

    /// <summary>The part that both ranges share; empty when there is none.</summary>
    public TimeRange Intersect(TimeRange other) => new(Math.Max(MinTimeNs, other.MinTimeNs), Math.Min(MaxTimeNs, other.MaxTimeNs));

    /// <summary>Both ends, as <see cref="Timestamps.ToText"/> has them.</summary>
    public override string ToString() => $"{Timestamps.ToText(MinTimeNs)} to {Timestamps.ToText(MaxTimeNs)}";

    private static long Saturated(DateTimeOffset time) =>
        long.CreateSaturating((Int128)(time.UtcTicks - DateTime.UnixEpoch.Ticks) * TimeSpan.NanosecondsPerTick);
}
