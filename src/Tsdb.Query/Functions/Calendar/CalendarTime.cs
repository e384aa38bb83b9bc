namespace Tsdb.Query.Functions.Calendar;

/// <summary>Interprets a sample value as a date and time.</summary>
internal static class CalendarTime
{
    private static readonly double MinSeconds = -DateTime.UnixEpoch.Ticks / (double)TimeSpan.TicksPerSecond;
    private static readonly double MaxSeconds = (DateTime.MaxValue.Ticks - DateTime.UnixEpoch.Ticks) / (double)TimeSpan.TicksPerSecond;

    /// <summary>Converts seconds since the Unix epoch, truncated to whole seconds. Returns false outside the years 1 to 9999.</summary>
    public static bool TryOf(double seconds, out DateTime time)
    {
        bool isInCalendar = seconds >= MinSeconds && seconds < MaxSeconds;
        time = isInCalendar ? DateTime.UnixEpoch.AddTicks((long)seconds * TimeSpan.TicksPerSecond) : default;
        return isInCalendar;
    }
}
