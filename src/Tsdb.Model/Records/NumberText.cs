using System.Buffers.Text;
using System.Numerics;
using System.Text;
using Tsdb.Model.Formatting;

namespace Tsdb.Model.Records;

/// <summary>Formats values so that the JSON import and, if they are finite, line protocol read the same bits.</summary>
internal static class NumberText
{
    /// <summary>The maximum length of a value.</summary>
    public const int MaxBytes = 24;

    private const int ShortDecimals = 6;
    private const double ShortScale = 1e6;
    private const int LongDigits = 18;
    private const double MaxExact = 1e15; // below 2^53
    private const double TwoTo64 = 18446744073709551616.0;

    private static readonly ulong[] PowersOfTen = [.. Enumerable.Range(0, LongDigits + 1).Select(exponent => (ulong)BigInteger.Pow(10, exponent))];

    /// <summary>Writes a value into at least <see cref="MaxBytes"/> bytes, and returns its length.</summary>
    /// <remarks>The search for the shortest digits would be half the cost of a write, so common magnitudes avoid it.</remarks>
    public static int Format(double value, Span<byte> text)
    {
        // A division rounds correctly, as parsing the digits does.
        double magnitude = Math.Abs(value);
        double scaled = Math.Round(magnitude * ShortScale);
        bool isShort = scaled < MaxExact && scaled / ShortScale == magnitude;
        if (!isShort && magnitude is not (>= 0.1 and < MaxExact))
        {
            return FormatGeneral(value, text);
        }

        long whole = (long)magnitude;
        text[0] = (byte)'-';
        int length = double.IsNegative(value) ? 1 : 0;
        int digits = DecimalDigits.Format((ulong)whole, text[length..]);
        length += digits;
        if (whole == magnitude)
        {
            return length;
        }

        // From 0.1 on, a fraction is an exact multiple of 2^-64. Truncating to 18 digits errs by less than 10^-17, and half a ulp is at least 2^-54.
        int decimals = isShort ? ShortDecimals : LongDigits - (whole == 0 ? 0 : digits);
        ulong fraction = isShort
            ? (ulong)((long)scaled - (whole * (long)ShortScale))
            : Math.BigMul((ulong)((magnitude - whole) * TwoTo64), PowersOfTen[decimals], out _);

        // The leading 1 keeps the zeros of the fraction, and becomes the point.
        DecimalDigits.Format(PowersOfTen[decimals] + fraction, text[length..]);
        text[length] = (byte)'.';
        length += 1 + decimals;
        while (text[length - 1] == '0')
        {
            length--;
        }

        return length;
    }

    private static int FormatGeneral(double value, Span<byte> text)
    {
        if (double.IsFinite(value))
        {
            Utf8Formatter.TryFormat(value, text, out int length);
            return length;
        }

        string word = double.IsNaN(value) ? $"\"NaN:{BitConverter.DoubleToUInt64Bits(value):x16}\"" : value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
        return Encoding.ASCII.GetBytes(word, text);
    }
}
