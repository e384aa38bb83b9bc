using System.Globalization;
using Tsdb.Model.Text;

namespace Tsdb.Query.Syntax.Text;

/// <summary>Parses and formats PromQL numbers.</summary>
internal static class NumberText
{
    /// <summary>The shortest decimal that round-trips, without an exponent.</summary>
    public static string Format(double value) => DoubleText.Plain(value);

    /// <summary>Like <see cref="Format"/>, but with an exponent for very small and very large numbers.</summary>
    public static string FormatCompact(double value)
    {
        double magnitude = Math.Abs(value);
        if (magnitude is 0 or (>= 1e-4 and < 1e21) || !double.IsFinite(value))
            return Format(value);
        return value.ToString("R", CultureInfo.InvariantCulture).Replace('E', 'e');
    }

    /// <summary>Parses a number; returns null if the text is invalid.</summary>
    public static double? Parse(ReadOnlySpan<char> text, out bool outOfRange)
    {
        outOfRange = false;
        if (text.Equals("inf", StringComparison.OrdinalIgnoreCase))
            return double.PositiveInfinity;
        if (text.Equals("nan", StringComparison.OrdinalIgnoreCase))
            return double.NaN;
        if (ParseInteger(text) is { } integer)
            return integer;
        if (!double.TryParse(text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out double value))
            return null;
        outOfRange = double.IsInfinity(value);
        return outOfRange ? null : value;
    }

    // Go integer syntax: 0x is hexadecimal, a leading 0 is octal, and underscores may separate digits.
    private static long? ParseInteger(ReadOnlySpan<char> text)
    {
        bool isHex = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        int radix = isHex ? 16 : text.Length > 1 && text[0] == '0' ? 8 : 10;
        ReadOnlySpan<char> digits = isHex ? text[2..] : text;
        Int128 value = 0;
        if (digits.IsEmpty || digits[^1] == '_')
            return null;
        foreach (char c in digits)
        {
            if (c == '_')
                continue; // the lexer rejects consecutive underscores
            if (!char.IsAsciiHexDigit(c))
                return null;
            int digit = char.IsAsciiDigit(c) ? c - '0' : (c | 0x20) - 'a' + 10;
            if (digit >= radix)
                return null;
            value = value * radix + digit;
            if (value > long.MaxValue)
                return null;
        }

        return (long)value;
    }
}
