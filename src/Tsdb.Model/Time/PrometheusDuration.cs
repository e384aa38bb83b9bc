using System.Globalization;

namespace Tsdb.Model.Time;

/// <summary>Durations as Prometheus writes them: numbers with units y, w, d, h, m, s and ms, largest first, each at most once: <c>1h30m</c>.</summary>
internal static class PrometheusDuration
{
    private static readonly (string Suffix, TimeSpan Span)[] Units =
    [
        ("y", TimeSpan.FromDays(365)), ("w", TimeSpan.FromDays(7)), ("d", TimeSpan.FromDays(1)), ("h", TimeSpan.FromHours(1)),
        ("m", TimeSpan.FromMinutes(1)), ("s", TimeSpan.FromSeconds(1)), ("ms", TimeSpan.FromMilliseconds(1)),
    ];

    // Prometheus stores durations as 64-bit nanoseconds.
    private static readonly TimeSpan MaxDuration = TimeSpan.FromMicroseconds(long.MaxValue / 1000);

    /// <summary>Parses a duration; a bare 0 needs no unit. Returns false if the text is invalid or exceeds 292 years.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out TimeSpan duration) => TryParse(text, out duration, out _);

    /// <summary>Like the other overload, and tells the two failures apart.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out TimeSpan duration, out bool overflows)
    {
        (duration, overflows) = (TimeSpan.Zero, false);
        ReadOnlySpan<char> rest = text;
        foreach ((string suffix, TimeSpan span) in Units)
        {
            int digits = rest.IndexOfAnyExceptInRange('0', '9');
            if (digits <= 0 || !rest[digits..].StartsWith(suffix) || (suffix == "m" && rest[digits..] is ['m', 's', ..]))
            {
                continue;
            }

            overflows = !long.TryParse(rest[..digits], CultureInfo.InvariantCulture, out long count) || count > (MaxDuration - duration).Ticks / span.Ticks;
            if (overflows)
            {
                return false;
            }

            duration += TimeSpan.FromTicks(count * span.Ticks);
            rest = rest[(digits + suffix.Length)..];
        }

        return text is "0" || (rest.IsEmpty && !text.IsEmpty);
    }

    /// <summary>Formats a duration in its largest units, truncated to milliseconds. With only exact days, 1d12h is 36h.</summary>
    public static string Format(TimeSpan duration, bool onlyExactDays = false)
    {
        string text = "";
        foreach ((string suffix, TimeSpan span) in Units)
        {
            long count = duration.Ticks / span.Ticks;

            // Use years and weeks only if there is no remainder: 15d reads better than 2w1d.
            bool mustBeExact = suffix is "y" or "w" || (suffix == "d" && onlyExactDays);
            if (count > 0 && (!mustBeExact || duration.Ticks % span.Ticks == 0))
            {
                duration -= count * span;
                text += count.ToString(CultureInfo.InvariantCulture) + suffix;
            }
        }

        return text.Length == 0 ? "0s" : text;
    }
}
