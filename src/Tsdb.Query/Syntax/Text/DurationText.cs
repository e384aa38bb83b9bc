using Tsdb.Model.Time;

namespace Tsdb.Query.Syntax.Text;

/// <summary>Converts between Prometheus durations and PromQL's signed seconds.</summary>
internal static class DurationText
{
    /// <summary>The maximum magnitude of a duration in seconds: the range of signed 64-bit nanoseconds.</summary>
    public const double MaxSeconds = 9223372036.854775807;

    private const long MaxMilliseconds = long.MaxValue / 1_000_000;

    /// <summary>Reads a duration.</summary>
    /// <param name="text">The duration, without a sign.</param>
    /// <param name="seconds">Its length in seconds.</param>
    /// <returns>The error message, or null.</returns>
    public static string? Parse(ReadOnlySpan<char> text, out double seconds)
    {
        bool isValid = PrometheusDuration.TryParse(text, out TimeSpan duration, out bool overflows);
        seconds = duration.Ticks / TimeSpan.TicksPerSecond + duration.Milliseconds / 1000.0;
        return isValid ? null : overflows ? "duration out of range" : $"not a valid duration string: {QuotedText.Quote(text)}";
    }

    /// <summary>Formats a duration, truncated to milliseconds.</summary>
    public static string Format(double seconds)
    {
        double milliseconds = Math.Truncate(Math.Round(Math.Abs(seconds) * 1e9) / 1e6);
        string text = PrometheusDuration.Format(TimeSpan.FromMilliseconds((long)Math.Min(milliseconds, MaxMilliseconds)), onlyExactDays: true);
        return seconds < 0 && milliseconds >= 1 ? "-" + text : text;
    }
}
