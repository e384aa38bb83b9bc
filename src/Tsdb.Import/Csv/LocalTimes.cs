using System.Globalization;
using System.Text.RegularExpressions;
using NodaTime;
using NodaTime.TimeZones;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Csv;

/// <summary>Converts local times to UTC with the zones that queries use, so that the result does not depend on the machine.</summary>
internal static partial class LocalTimes
{
    private static readonly TimeSpan MaxOffset = TimeSpan.FromHours(14);

    private static readonly Lazy<Dictionary<string, string>> IdsByName = new(() => TzdbDateTimeZoneSource.Default.CanonicalIdMap
        .Concat(TzdbDateTimeZoneSource.Default.WindowsToTzdbIds).DistinctBy(name => name.Key, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(StringComparer.OrdinalIgnoreCase));

    /// <summary>Finds a zone by its IANA or Windows name, such as <c>Europe/Berlin</c>, or by an offset, such as <c>+01:00</c>; null for others.</summary>
    public static NamedZone? FindZone(string text)
    {
        if (text is "Z" or "UTC")
        {
            return new NamedZone("UTC", DateTimeZone.Utc);
        }

        if (OffsetText().Match(text) is not { Success: true } match)
        {
            return IdsByName.Value.TryGetValue(text, out string? id) ? new NamedZone(text, DateTimeZoneProviders.Tzdb[id]) : null;
        }

        var offset = new TimeSpan(Number(match.Groups["hours"]), Number(match.Groups["minutes"]), 0);
        int sign = match.Groups["sign"].Value == "-" ? -1 : 1;
        return offset > MaxOffset ? null : new NamedZone(text, DateTimeZone.ForOffset(Offset.FromTimeSpan(sign * offset)));

        static int Number(Group digits) => digits.Success ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    /// <summary>Returns the offset that a zone has at a time, without daylight saving time.</summary>
    public static string StandardOffsetOf(NamedZone zone, long timeNs) =>
        Text(zone.Rules.GetZoneInterval(NodaConstants.UnixEpoch.PlusNanoseconds(timeNs)).StandardOffset);

    /// <summary>Converts a local time from 1677 to 2262. One that occurs twice is converted to the first, and occurs again after the time given.</summary>
    /// <returns>Null on success; otherwise a sentence fragment that explains why the time is nonexistent or ambiguous.</returns>
    public static string? ToUtc(DateTime local, NamedZone zone, out DateTime utc, out TimeSpan repeatsAfter)
    {
        repeatsAfter = TimeSpan.Zero;
        if (zone.IsFixed)
        {
            utc = local - zone.Rules.MinOffset.ToTimeSpan();
            return null;
        }

        ZoneLocalMapping found = zone.Rules.MapLocal(LocalDateTime.FromDateTime(local));
        (Offset before, Offset after) = (found.EarlyInterval.WallOffset, found.LateInterval.WallOffset);
        utc = local - before.ToTimeSpan();
        repeatsAfter = found.Count == 2 ? before.ToTimeSpan() - after.ToTimeSpan() : TimeSpan.Zero;
        return found.Count switch
        {
            0 => $"does not exist in {zone.Id} because the clocks were set forward; if the file ignores daylight saving time, set timezone={Text(before)}",
            1 => null,
            _ => $"occurs twice in {zone.Id} because the clocks were set back; add {Text(before)} to the first and {Text(after)} to the second",
        };
    }

    private static string Text(Offset offset) => offset.ToString("m", CultureInfo.InvariantCulture);

    // In a query string an unescaped plus sign arrives as a space.
    [GeneratedRegex(@"^(UTC|GMT)?(?<sign>[-+ ])(?<hours>[0-9]{1,2})(:?(?<minutes>[0-5][0-9]))?\z")]
    private static partial Regex OffsetText();
}
