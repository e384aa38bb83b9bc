using System.Buffers.Text;
using System.Globalization;

namespace Tsdb.Sql.Time;

/// <summary>The order of strings: by their bytes, except that a time of RFC 3339, such as a date field, takes the place of its instant.</summary>
/// <remarks>
/// By bytes, <c>10:00:10.5Z</c> precedes <c>10:00:10Z</c>, and an offset counts as a local time. So each string has a key, and keys are compared by bytes,
/// which makes the order total. The key of a time is its text in UTC, without a zone or trailing zeros. Any other string is its own key.
/// </remarks>
internal static class TextOrder
{
    /// <summary>The size of the buffer for a key.</summary>
    public const int MaxKeyBytes = ClockBytes + 1 + 9;

    private const int ClockBytes = 19; // 2026-01-02T12:00:00
    private const int OffsetBytes = 6; // +01:00

    /// <summary>Compares for a sort, in which only equal strings are tied.</summary>
    public static int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        (MayBeTime(left) || MayBeTime(right)) && CompareTimes(left, right) is not 0 and int order ? order : left.SequenceCompareTo(right);

    /// <summary>Compares for an inequality, in which the spellings of one instant are equal.</summary>
    public static int CompareKeys(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        MayBeTime(left) || MayBeTime(right) ? CompareTimes(left, right) : left.SequenceCompareTo(right);

    /// <summary>Returns false for most strings that are their own key, at almost no cost.</summary>
    public static bool MayBeTime(ReadOnlySpan<byte> text) => text.Length is > ClockBytes and <= MaxKeyBytes + OffsetBytes && text[10] == 'T' && text[13] == ':';

    /// <summary>Returns the key of a string, which is a part of the string or of the buffer.</summary>
    public static ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> text, Span<byte> buffer)
    {
        if (!MayBeTime(text) || !HasShape(text[..ClockBytes], "0000-00-00T00:00:00"u8))
        {
            return text;
        }

        ReadOnlySpan<byte> zone = text[^1] == 'Z' ? text[^1..] : text[Math.Max(ClockBytes, text.Length - OffsetBytes)..];
        ReadOnlySpan<byte> fraction = text[ClockBytes..^zone.Length];
        if (!fraction.IsEmpty && !(fraction.Length is > 1 and <= 10 && HasShape(fraction, ".000000000"u8[..fraction.Length])))
        {
            return text;
        }

        fraction = fraction.TrimEnd((byte)'0').TrimEnd((byte)'.');
        if (zone is [(byte)'Z'])
        {
            return text[..(ClockBytes + fraction.Length)];
        }

        if (!TryWriteUtc(text[..ClockBytes], zone, buffer))
        {
            return text;
        }

        fraction.CopyTo(buffer[ClockBytes..]);
        return buffer[..(ClockBytes + fraction.Length)];
    }

    private static int CompareTimes(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        KeyOf(left, stackalloc byte[MaxKeyBytes]).SequenceCompareTo(KeyOf(right, stackalloc byte[MaxKeyBytes]));

    // A 0 in the shape stands for any digit.
    private static bool HasShape(ReadOnlySpan<byte> text, ReadOnlySpan<byte> shape)
    {
        for (int i = 0; i < shape.Length; i++)
        {
            if (shape[i] == '0' ? !char.IsAsciiDigit((char)text[i]) : text[i] != shape[i])
            {
                return false;
            }
        }

        return true;
    }

    // Fails for a day or an offset that does not exist.
    private static bool TryWriteUtc(ReadOnlySpan<byte> clock, ReadOnlySpan<byte> offset, Span<byte> into)
    {
        Span<byte> roundTrip = stackalloc byte[ClockBytes + 8 + OffsetBytes]; // the only format of the parser, with 7 decimals
        clock.CopyTo(roundTrip);
        ".0000000"u8.CopyTo(roundTrip[ClockBytes..]);
        offset.CopyTo(roundTrip[^OffsetBytes..]);
        return offset is [(byte)'+' or (byte)'-', _, _, _, _, _] && Utf8Parser.TryParse(roundTrip, out DateTimeOffset time, out _, 'O')
            && time.UtcDateTime.TryFormat(into, out _, "s", CultureInfo.InvariantCulture);
    }
}
