using System.Globalization;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Syntax.Lexing;

/// <summary>Parses the words that start with a digit.</summary>
internal static class NumberText
{
    private const int MaxMonths = 12 * 290; // the span of a 64-bit timestamp

    /// <summary>Returns a number or a duration; null if the text is neither, or is out of range.</summary>
    public static Expression? TryParse(ReadOnlySpan<char> text) =>
        text.Contains('.')
            ? double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number)
                ? new Literal(FieldValue.From(number))
                : null
        : ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong integer)
            ? new Literal(integer <= long.MaxValue ? FieldValue.From((long)integer) : FieldValue.From(integer))
        : TryParseDuration(text);

    private static DurationLiteral? TryParseDuration(ReadOnlySpan<char> text)
    {
        (Int128 nanoseconds, Int128 months) = (0, 0);
        while (!text.IsEmpty)
        {
            int digits = text.IndexOfAnyExceptInRange('0', '9');
            if (digits <= 0 || !long.TryParse(text[..digits], NumberStyles.None, CultureInfo.InvariantCulture, out long count))
            {
                return null;
            }

            text = text[digits..];
            ReadOnlySpan<char> unit = text.IndexOfAnyInRange('0', '9') is > 0 and int next ? text[..next] : text;
            text = text[unit.Length..];
            if (unit is "mo" or "y")
            {
                months += (Int128)count * (unit is "y" ? 12 : 1);
            }
            else if (NanosecondsOf(unit) is > 0 and long length)
            {
                nanoseconds += (Int128)count * length;
            }
            else
            {
                return null;
            }
        }

        return nanoseconds > long.MaxValue || months > MaxMonths || (nanoseconds > 0 && months > 0)
            ? null
            : new DurationLiteral((long)nanoseconds, (int)months);
    }

    private static long NanosecondsOf(ReadOnlySpan<char> unit) => unit switch
    {
        "ns" => 1,
        "u" or "µ" => Timestamps.NsPerMicrosecond,
        "ms" => Timestamps.NsPerMillisecond,
        "s" => Timestamps.NsPerSecond,
        "m" => 60 * Timestamps.NsPerSecond,
        "h" => 3600 * Timestamps.NsPerSecond,
        "d" => 86_400 * Timestamps.NsPerSecond,
        "w" => 7 * 86_400 * Timestamps.NsPerSecond,
        _ => 0,
    };
}
