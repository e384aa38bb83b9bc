using NodaTime;
using NodaTime.TimeZones;
using Tsdb.Model.Time;

namespace Tsdb.Tables.Time;

/// <summary>A span of time that includes its start and excludes its end.</summary>
internal readonly record struct Window(long StartNs, long EndNs);

/// <summary>A fixed length, or a number of calendar months.</summary>
internal readonly record struct WindowLength(long Nanoseconds, int Months = 0);

/// <summary>Partitions time into windows.</summary>
/// <param name="Length">The length in local time.</param>
/// <param name="OffsetNs">Shifts the windows.</param>
/// <param name="Zone">The time zone; null for UTC.</param>
internal sealed record Windowing(WindowLength Length, long OffsetNs, DateTimeZone? Zone)
{
    private static readonly Duration LargestClockChange = Duration.FromDays(1);

    /// <summary>The length if the windows start at its multiples since the epoch; otherwise 0.</summary>
    public long EpochStepNs => Length.Months == 0 && Zone is null && OffsetNs % Length.Nanoseconds == 0 ? Length.Nanoseconds : 0;

    public Window Of(long timeNs) => Length.Months > 0 ? InCalendar(timeNs) : Zone is null ? AtOffset(timeNs, 0) : InZone(timeNs, Zone);

    /// <summary>The next window, or the previous one; null at the end of time.</summary>
    public Window? Next(Window window, bool backward) =>
        backward ? window.StartNs == long.MinValue ? null : Of(window.StartNs - 1) : window.EndNs == long.MaxValue ? null : Of(window.EndNs);

    /// <summary>Extends a range by one window's length, at the end from which results are returned first.</summary>
    public TimeRange Extend(TimeRange range, bool atEnd)
    {
        long edge = atEnd ? range.MaxTimeNs : range.MinTimeNs;
        long extended = edge is long.MinValue or long.MaxValue ? edge
            : Length.Months == 0 ? Timestamps.AddSaturating(edge, atEnd ? Length.Nanoseconds : -Length.Nanoseconds)
            : Next(Of(edge), backward: !atEnd) is not { } next ? edge
            : atEnd ? next.EndNs - 1 : next.StartNs;
        return atEnd ? range with { MaxTimeNs = extended } : range with { MinTimeNs = extended };
    }

    private static Instant ToInstant(long timeNs) => NodaConstants.UnixEpoch.PlusNanoseconds(timeNs);

    private static long ToNanoseconds(Instant instant) => long.CreateSaturating((instant - NodaConstants.UnixEpoch).ToInt128Nanoseconds());

    // A repeated local time is its first occurrence, and a skipped one is the end of the gap.
    private static long Resolve(LocalDateTime local, DateTimeZone zone) =>
        ToNanoseconds(zone.ResolveLocal(local, Resolvers.CreateMappingResolver(Resolvers.ReturnEarlier, Resolvers.ReturnStartOfIntervalAfter)).ToInstant());

    private Window AtOffset(long timeNs, long zoneOffsetNs)
    {
        long length = Length.Nanoseconds;
        ulong sum = Remainder(timeNs) + (zoneOffsetNs == 0 && OffsetNs == 0 ? 0 : Remainder(zoneOffsetNs - (OffsetNs % length)));
        long elapsed = (long)(sum >= (ulong)length ? sum - (ulong)length : sum);
        return new Window(Timestamps.AddSaturating(timeNs, -elapsed), Timestamps.AddSaturating(timeNs, length - elapsed));

        ulong Remainder(long value) => (ulong)(value % length is var remainder && remainder < 0 ? remainder + length : remainder);
    }

    private Window InZone(long timeNs, DateTimeZone zone)
    {
        Instant instant = ToInstant(timeNs);
        ZoneInterval period = zone.GetZoneInterval(instant);
        Window plain = AtOffset(timeNs, period.WallOffset.Nanoseconds);
        (Instant start, Instant end) = (ToInstant(plain.StartNs), ToInstant(plain.EndNs));
        if (period.Contains(start - LargestClockChange) && period.Contains(end + LargestClockChange))
        {
            return plain;
        }

        // Windows that are no longer than a clock change repeat with the clock. Longer ones stretch or shrink.
        long changeNs = zone.GetUtcOffset(instant - LargestClockChange).Nanoseconds - zone.GetUtcOffset(instant + LargestClockChange).Nanoseconds;
        if (Length.Nanoseconds <= Math.Abs(changeNs))
        {
            return new Window(
                period.Contains(start) ? plain.StartNs : ToNanoseconds(period.Start), period.Contains(end) ? plain.EndNs : ToNanoseconds(period.End));
        }

        LocalDateTime local = start.WithOffset(period.WallOffset).LocalDateTime;
        return Containing(timeNs, index => Resolve(local.PlusNanoseconds(index * Length.Nanoseconds), zone));
    }

    private Window InCalendar(long timeNs)
    {
        DateTimeZone zone = Zone ?? DateTimeZone.Utc;
        LocalDateTime local = ToInstant(timeNs).InZone(zone).LocalDateTime.PlusNanoseconds(-OffsetNs);
        int month = ((local.Year - 1970) * 12) + local.Month - 1;
        month -= ((month % Length.Months) + Length.Months) % Length.Months;
        var epoch = new LocalDateTime(1970, 1, 1, 0, 0);
        return Containing(timeNs, index => Resolve(epoch.PlusMonths(month + (index * Length.Months)).PlusNanoseconds(OffsetNs), zone));
    }

    // In a repeated hour, the local time is before a boundary that has already passed.
    private static Window Containing(long timeNs, Func<int, long> boundary) =>
        boundary(1) is var end && (end > timeNs || end == long.MaxValue) ? new Window(boundary(0), end) : new Window(end, boundary(2));
}
