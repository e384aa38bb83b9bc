using System.Globalization;
using System.Text.RegularExpressions;

namespace Tsdb.Ingest.Importing.Csv;

/// <summary>Converts local times to UTC.</summary>
internal static partial class LocalTimes
{
    private static readonly TimeSpan MaxOffset = TimeSpan.FromHours(14);

    /// <summary>
    /// Finds a zone by name, such as <c>Europe/Berlin</c>, or creates one from an offset, such as <c>+01:00</c>. Returns null if the text is neither.
    /// </summary>
    public static TimeZoneInfo? FindZone(string text)
    {
        if (Offset().Match(text) is { Success: true } match)
        {
            var offset = new TimeSpan(Number(match.Groups["hours"]), Number(match.Groups["minutes"]), 0);
            return offset > MaxOffset ? null : TimeZoneInfo.CreateCustomTimeZone(text, match.Groups["sign"].Value == "-" ? -offset : offset, text, text);
        }

        return text is "Z" ? TimeZoneInfo.Utc : ZoneName().IsMatch(text) && TimeZoneInfo.TryFindSystemTimeZoneById(text, out TimeZoneInfo? zone) ? zone : null;

        static int Number(Group digits) => digits.Success ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    /// <summary>Converts a local time from 1677 to 2262. One that occurs twice is converted to the first, and occurs again after the time given.</summary>
    /// <returns>Null on success; otherwise a sentence fragment that explains why the time is nonexistent or ambiguous.</returns>
    public static string? ToUtc(DateTime local, TimeZoneInfo zone, out DateTime utc, out TimeSpan repeatsAfter)
    {
        // TimeZoneInfo.IsInvalidTime and IsAmbiguousTime miss changes of the standard offset, so both offsets around the time are tried.
        DateTime wall = DateTime.SpecifyKind(local, DateTimeKind.Utc);
        TimeSpan before = zone.GetUtcOffset(wall.AddDays(-1));
        TimeSpan after = zone.GetUtcOffset(wall.AddDays(1));
        bool isBefore = before == after || zone.GetUtcOffset(wall - before) == before;
        bool isAfter = before != after && zone.GetUtcOffset(wall - after) == after;
        utc = wall - (isBefore ? before : after);
        repeatsAfter = isBefore && isAfter ? before - after : TimeSpan.Zero;
        return isBefore != isAfter ? null
            : isBefore ? $"occurs twice in {zone.Id} because the clocks were set back; add {Text(before)} to the first and {Text(after)} to the second"
            : $"does not exist in {zone.Id} because the clocks were set forward; if the file ignores daylight saving time, set timezone={Text(before)}";

        static string Text(TimeSpan offset) => (offset < TimeSpan.Zero ? "-" : "+") + offset.ToString(@"hh\:mm", CultureInfo.InvariantCulture);
    }

    // In a query string an unescaped plus sign arrives as a space.
    [GeneratedRegex(@"^(UTC|GMT)?(?<sign>[-+ ])(?<hours>[0-9]{1,2})(:?(?<minutes>[0-5][0-9]))?\z")]
    private static partial Regex Offset();

    // Names are paths below the directory of the time zone database.
    [GeneratedRegex(@"^[A-Za-z](?!.*\.\.)[-+A-Za-z0-9_/. ]{0,63}\z")]
    private static partial Regex ZoneName();
}
