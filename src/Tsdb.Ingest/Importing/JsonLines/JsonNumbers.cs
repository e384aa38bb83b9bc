using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Ingest.Importing.JsonLines;

/// <summary>Reads the numbers of JSON arrays.</summary>
internal static class JsonNumbers
{
    private const int SafeDigits = 18; // cannot overflow 63 bits
    private const ulong FewestOfLongNumbers = 100_000_000_000_000; // dividing would do up to 2^53, but by that a processor could not foresee the jump

    /// <summary>Reads the value at a place, and goes to what follows it.</summary>
    /// <remarks>
    /// Besides numbers there are <c>null</c> for NaN, <c>"Infinity"</c> and <c>"-Infinity"</c>, <see cref="StaleText"/>, and what programs write that print
    /// numbers of their own language: <c>NaN</c>, <c>+Inf</c>, <c>Inf</c>, <c>-Inf</c>.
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
            digits = mantissa == 0 ? 0 : digits; // a zero before the point takes no room
            mantissa = IntegerText.TakeManyDigits(text, ref i, mantissa);
            decimals = i - first;
        }

        if (digits + decimals is > 0 and <= FloatText.MostDigits && i < text.Length && text[i] is (byte)',' or (byte)']')
        {
            // One division by an exact power of ten rounds once, hence correctly.
            value = decimals == 0 ? mantissa
                : mantissa < FewestOfLongNumbers ? mantissa / FloatText.ExactPowerOfTen(decimals)
                : DecimalRounding.Round(mantissa, -decimals);
            value = isNegative ? -value : value;
            at = i;
            return true;
        }

        return TryReadUnusual(text, ref at, out value);
    }

    /// <summary>Reads the whole number at a place, and goes to what follows it.</summary>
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
        return i - first is > 0 and <= SafeDigits;
    }

    private static bool TryReadUnusual(ReadOnlySpan<byte> text, ref int at, out double value)
    {
        int length = text[at..].IndexOfAny(",] \t"u8);
        ReadOnlySpan<byte> word = length < 0 ? text[at..] : text.Slice(at, length);
        at += word.Length;
        value = word switch
        {
            _ when word.SequenceEqual("null"u8) || word.SequenceEqual("NaN"u8) || word.SequenceEqual("\"NaN\""u8) => double.NaN,
            _ when word.SequenceEqual("\"Infinity\""u8) || word.SequenceEqual("+Inf"u8) || word.SequenceEqual("Inf"u8) => double.PositiveInfinity,
            _ when word.SequenceEqual("\"-Infinity\""u8) || word.SequenceEqual("-Inf"u8) => double.NegativeInfinity,
            _ when word.SequenceEqual(StaleText) => Model.Samples.StalenessMarker.Value,
            _ => 0,
        };
        return value != 0 || (!word.IsEmpty && FloatText.TryParse(word, out value));
    }

    /// <summary>How a staleness marker is written, which JSON has no number for.</summary>
    public static ReadOnlySpan<byte> StaleText => "\"stale\""u8;
}
