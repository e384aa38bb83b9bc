using System.Globalization;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.Configuration;

/// <summary>Parses durations and sizes. Ambiguous input is rejected with a message that suggests the correct form.</summary>
internal static class Quantity
{
    private static readonly (string Suffix, long Bytes)[] ByteUnits =
        [("KiB", 1L << 10), ("MiB", 1L << 20), ("GiB", 1L << 30), ("TiB", 1L << 40), ("B", 1)];

    /// <summary>Parses a duration: <c>90s</c>, <c>1h30m</c>, or the .NET form <c>01:30:00</c>.</summary>
    /// <exception cref="FormatException">The text is not a duration.</exception>
    public static TimeSpan ReadDuration(string text)
    {
        string compact = WithoutSpaces(text);
        if (PrometheusDuration.TryParse(compact, out TimeSpan duration) ||
            (compact.Contains(':', StringComparison.Ordinal) && TimeSpan.TryParse(compact, CultureInfo.InvariantCulture, out duration)))
        {
            return duration;
        }

        throw new FormatException(IsNumber(compact)
            ? $"the unit is missing: write {compact}s, {compact}m, {compact}h or {compact}d"
            : "a duration is written as 500ms, 30s, 5m, 1h30m or 7d");
    }

    /// <summary>Parses a size in bytes: <c>64MiB</c>, <c>1.5GiB</c>, <c>1048576</c>. Saturates at the largest 64-bit value.</summary>
    /// <exception cref="FormatException">The text is not a size.</exception>
    public static long ReadSize(string text)
    {
        string compact = WithoutSpaces(text);
        (string suffix, long unit) = ByteUnits.FirstOrDefault(unit => compact.EndsWith(unit.Suffix, StringComparison.OrdinalIgnoreCase), ("", 1));
        string number = compact[..^suffix.Length];
        if (IsNumber(number))
        {
            decimal bytes = decimal.Parse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture);
            return bytes >= long.MaxValue / unit ? long.MaxValue : (long)(bytes * unit);
        }

        // GB is ambiguous: 10⁹ or 2³⁰ bytes.
        string digits = number.TrimEnd('K', 'k', 'M', 'm', 'G', 'g', 'T', 't');
        throw new FormatException(digits.Length == number.Length - 1 && IsNumber(digits)
            ? $"write {digits}{char.ToUpperInvariant(number[^1])}iB; the units are KiB, MiB, GiB and TiB"
            : "a size is written as 64MiB or 2GiB, or as a number of bytes");
    }

    /// <summary>Formats a size in the largest unit that divides it.</summary>
    public static string SizeText(long bytes)
    {
        (string suffix, long unit) = ByteUnits.SkipLast(1).Reverse().FirstOrDefault(unit => bytes % unit.Bytes == 0 && bytes > 0, ByteUnits[^1]);
        return (bytes / unit).ToString(CultureInfo.InvariantCulture) + suffix;
    }

    private static string WithoutSpaces(string text) => text.Replace('\u00A0', ' ').Replace(" ", "", StringComparison.Ordinal).Trim();

    // Any 28 digits fit in a decimal.
    private static bool IsNumber(string text) =>
        text.Length is > 0 and <= 28 && text.Count(c => c == '.') <= 1 && text.All(c => char.IsAsciiDigit(c) || c == '.') && char.IsAsciiDigit(text[^1]);
}
