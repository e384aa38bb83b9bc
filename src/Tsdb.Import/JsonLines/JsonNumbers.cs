using System.Buffers.Text;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Samples;

namespace Tsdb.Import.JsonLines;

/// <summary>Reads the numbers of JSON arrays.</summary>
internal static class JsonNumbers
{
    private const ulong MinLongMantissa = 100_000_000_000_000; // division is exact up to 2^53, but a branch at that limit would be unpredictable

    /// <summary>Reads the value at an offset and advances past it.</summary>
    /// <remarks>
    /// Besides numbers there are <c>null</c> and <c>"stale"</c> for a staleness marker (the only NaN that VictoriaMetrics exports), <c>"Infinity"</c>,
    /// <c>"-Infinity"</c>, <c>"NaN"</c>, <c>"NaN:BITS"</c> with 16 hexadecimal digits, and what other programs print, with or without quotes: <c>NaN</c>,
    /// <c>Infinity</c>, <c>+Inf</c>, <c>Inf</c>, <c>-Inf</c>.
    /// </remarks>
    public static bool TryReadValue(ReadOnlySpan<byte> text, ref int at, out double value)
    {
        int i = at;
        bool isNegative = i < text.Length && text[i] == '-';
        i += isNegative ? 1 : 0;
        int first = i;
        ulong mantissa = IntegerText.TakeDigits(text, ref i, 0);
        int digits = i - first;
        int decimals = 0;
        if (digits > 0 && i < text.Length && text[i] == '.')
        {
            i++;
            first = i;
            digits = digits == 1 && mantissa == 0 ? 0 : digits; // a leading zero does not count toward the digit limit
            mantissa = IntegerText.TakeManyDigits(text, ref i, mantissa);
            decimals = i - first;
        }

        if (digits + decimals is > 0 and <= FloatText.MaxDigits && i < text.Length && text[i] is (byte)',' or (byte)']')
        {
            // One division by an exact power of ten rounds once, hence correctly.
            value = decimals == 0 ? mantissa
                : mantissa < MinLongMantissa ? mantissa / FloatText.ExactPowerOfTen(decimals)
                : DecimalRounding.Round(mantissa, -decimals);
            value = isNegative ? -value : value;
            at = i;
            return true;
        }

        return TryReadUnusual(text, ref at, out value);
    }

    /// <summary>Reads the integer at an offset and advances past it.</summary>
    public static bool TryReadInteger(ReadOnlySpan<byte> text, ref int at, out long value)
    {
        int i = at;
        bool isNegative = i < text.Length && text[i] == '-';
        i += isNegative ? 1 : 0;
        int first = i;
        ulong magnitude = 0;
        if (text.Length - i >= 8 && IntegerText.TryParseEight(text[i..], out uint eight))
        {
            magnitude = eight;
            i += 8;
        }

        magnitude = IntegerText.TakeDigits(text, ref i, magnitude);
        value = isNegative ? -(long)magnitude : (long)magnitude;
        at = i;
        return i - first is > 0 and <= FloatText.MaxDigits && magnitude <= long.MaxValue;
    }

    private static bool TryReadUnusual(ReadOnlySpan<byte> text, ref int at, out double value)
    {
        int length = text[at..].IndexOfAny(",] \t"u8);
        ReadOnlySpan<byte> word = length < 0 ? text[at..] : text.Slice(at, length);
        at += word.Length;
        ReadOnlySpan<byte> name = word is [(byte)'"', .. var quoted, (byte)'"'] ? quoted : word;
        value = name switch
        {
            _ when name.SequenceEqual("null"u8) || name.SequenceEqual("stale"u8) => StalenessMarker.Value,
            _ when name.SequenceEqual("NaN"u8) => double.NaN,
            _ when name.SequenceEqual("Infinity"u8) || name.SequenceEqual("+Inf"u8) || name.SequenceEqual("Inf"u8) => double.PositiveInfinity,
            _ when name.SequenceEqual("-Infinity"u8) || name.SequenceEqual("-Inf"u8) => double.NegativeInfinity,
            _ when name.StartsWith("NaN:"u8) => NaNOf(name["NaN:"u8.Length..]),
            _ => 0,
        };
        return value != 0 || (!word.IsEmpty && FloatText.TryParse(word, out value) && double.IsFinite(value));
    }

    // Returns 0 unless the digits are the bits of a NaN.
    private static double NaNOf(ReadOnlySpan<byte> digits) =>
        Utf8Parser.TryParse(digits, out ulong bits, out int length, 'x') && length == digits.Length && double.IsNaN(BitConverter.UInt64BitsToDouble(bits))
            ? BitConverter.UInt64BitsToDouble(bits)
            : 0;
}
