namespace Tsdb.Model.Time;

/// <summary>A span of time, both ends included, in nanoseconds since the Unix epoch.</summary>
/// <param name="MinTimeNs">The inclusive start.</param>
/// <param name="MaxTimeNs">The inclusive end. The range is empty if it is before the start.</param>
internal readonly record struct TimeRange(long MinTimeNs, long MaxTimeNs)
{
    /// <summary>The range that contains every timestamp.</summary>
    public static TimeRange All => new(long.MinValue, long.MaxValue);

    /// <summary>The empty range from which a <see cref="Hull"/> starts.</summary>
    internal static TimeRange None => new(long.MaxValue, long.MinValue);

    /// <summary>The inclusive range between two times. Times outside the 64-bit range, such as <see cref="DateTimeOffset.MinValue"/>, are clamped.</summary>
    public static TimeRange Between(DateTimeOffset start, DateTimeOffset end) => new(Saturated(start), Saturated(end));

    /// <summary>True if the range is empty.</summary>
    public bool IsEmpty => MaxTimeNs < MinTimeNs;

    /// <summary>Returns true if the ranges overlap.</summary>
    public bool Overlaps(TimeRange other) => MinTimeNs <= other.MaxTimeNs && other.MinTimeNs <= MaxTimeNs;

    /// <summary>Returns true if the range contains <paramref name="timestampNs"/>.</summary>
    public bool Contains(long timestampNs) => MinTimeNs <= timestampNs && timestampNs <= MaxTimeNs;

    /// <summary>The intersection of two ranges; empty if they do not overlap.</summary>
    public TimeRange Intersect(TimeRange other) => new(Math.Max(MinTimeNs, other.MinTimeNs), Math.Min(MaxTimeNs, other.MaxTimeNs));

    /// <summary>The shortest range that contains two others. An empty one must be <see cref="None"/>.</summary>
    internal TimeRange Hull(TimeRange other) => new(Math.Min(MinTimeNs, other.MinTimeNs), Math.Max(MaxTimeNs, other.MaxTimeNs));

    /// <summary>Formats both ends with <see cref="Timestamps.ToText"/>.</summary>
    public override string ToString() => $"{Timestamps.ToText(MinTimeNs)} to {Timestamps.ToText(MaxTimeNs)}";

    private static long Saturated(DateTimeOffset time) =>
        long.CreateSaturating((Int128)(time.UtcTicks - DateTime.UnixEpoch.Ticks) * TimeSpan.NanosecondsPerTick);
}
