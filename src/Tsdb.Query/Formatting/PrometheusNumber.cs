using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using Tsdb.Model.Formatting;
using Tsdb.Query.Formatting;

namespace Tsdb.Query.Results;

/// <summary>Writes sample values the way Prometheus prints them, so that clients comparing text see no difference.</summary>
/// <remarks>
/// Matches Go's <c>strconv.AppendFloat(f, fmt, -1, 64)</c>: the shortest digits that round-trip, in plain notation, except that magnitudes below 1e-6 or at
/// least 1e21 use an exponent of at least two digits (<c>1e-07</c>, <c>1e+21</c>). Integers and short decimals, the common case, skip the shortest-digit
/// search.
/// </remarks>
internal static class PrometheusNumber
{
    /// <summary>A span this long holds any number's text.</summary>
    public const int MaxLength = 32;

    private const double LargestExactInteger = 9007199254740992; // 2^53: above it, adjacent doubles are more than 1 apart
    private const double SixDecimalsEnd = 1e9; // below it, a 6-decimal number has at most 15 digits and maps to a unique double
    private const int MaxDigits = 17; // enough to distinguish any two doubles

    /// <summary>Writes <paramref name="value"/> as UTF-8.</summary>
    /// <param name="value">Any double.</param>
    /// <param name="destination">Where to write; <see cref="MaxLength"/> bytes always suffice.</param>
    /// <param name="bytesWritten">The number of bytes written; 0 on failure.</param>
    /// <returns>False when the destination is too short.</returns>
    public static bool TryFormat(double value, Span<byte> destination, out int bytesWritten)
    {
        if (destination.Length < MaxLength)
        {
            return TryFormatTight(value, destination, out bytesWritten);
        }

        bytesWritten = Write(value, destination);
        return true;
    }

    /// <summary>The text of <paramref name="value"/>. Allocates; for messages and labels.</summary>
    public static string ToText(double value)
    {
        Span<byte> text = stackalloc byte[MaxLength];
        TryFormat(value, text, out int length);
        return System.Text.Encoding.ASCII.GetString(text[..length]);
    }

    private static bool TryFormatTight(double value, Span<byte> destination, out int bytesWritten)
    {
        Span<byte> text = stackalloc byte[MaxLength];
        int length = Write(value, text);
        bool fits = text[..length].TryCopyTo(destination);
        bytesWritten = fits ? length : 0;
        return fits;
    }

    // The methods below write to the start of a span of at least MaxLength bytes and return the length written.
    private static int Write(double value, Span<byte> text)
    {
        double magnitude = Math.Abs(value);
        if (magnitude < LargestExactInteger && double.ConvertToIntegerNative<long>(value) is var integer && integer == value)
        {
            return integer == 0 && double.IsNegative(value) ? Copy("-0"u8, text) : WriteInteger(integer, text);
        }

        if (magnitude is not (>= PlainDecimal.Min and < PlainDecimal.End))
        {
            return double.IsFinite(value) ? WriteExtreme(value, text) : Copy(double.IsNaN(value) ? "NaN"u8 : value > 0 ? "+Inf"u8 : "-Inf"u8, text);
        }

        text[0] = (byte)'-';
        int sign = value < 0 ? 1 : 0;
        double millionths = Math.Round(magnitude * 1e6);
        return sign + (millionths / 1e6 == magnitude && magnitude < SixDecimalsEnd
            ? WriteShortDecimal(magnitude, millionths, text[sign..])
            : PlainDecimal.Write(magnitude, text[sign..]));
    }

    // If the value equals m / 10^6 and m has at most 15 digits, those digits without trailing zeros are the shortest round-trip text.
    private static int WriteShortDecimal(double magnitude, double millionths, Span<byte> text)
    {
        // A 15-digit non-integer is farther from an integer than the double's rounding error, so truncation gives the integer part.
        long whole = double.ConvertToIntegerNative<long>(magnitude);
        long decimals = double.ConvertToIntegerNative<long>(millionths) - (whole * 1_000_000);
        int position = WriteInteger(whole, text);
        text[position++] = (byte)'.';
        ulong digits = DigitBlocks.Eight((ulong)decimals) >> 16; // the first two are zeros
        BinaryPrimitives.WriteUInt64LittleEndian(text[position..], DigitBlocks.Zeros | digits);
        return position + ((71 - BitOperations.LeadingZeroCount(digits)) / 8); // up to the last that is not zero
    }

    private static int WriteInteger(long integer, Span<byte> text)
    {
        if ((ulong)integer < 100_000_000)
        {
            ulong digits = DigitBlocks.Eight((ulong)integer);
            int zeros = BitOperations.TrailingZeroCount(digits | (1UL << 56)) / 8; // leading zeros; the last digit is always kept
            BinaryPrimitives.WriteUInt64LittleEndian(text, (DigitBlocks.Zeros | digits) >> (8 * zeros));
            return 8 - zeros;
        }

        Utf8Formatter.TryFormat(integer, text, out int length);
        return length;
    }

    // Formats very large or very small numbers.
    private static int WriteExtreme(double value, Span<byte> text)
    {
        double magnitude = Math.Abs(value);
        Span<byte> digits = stackalloc byte[MaxLength];
        int digitCount = double.IsNormal(value) ? FindDigits(magnitude, digits, out int exponent) : FindSubnormalDigits(magnitude, digits, out exponent);
        return magnitude is < 1e-6 or >= 1e21
            ? LayOutScientific(digits[..digitCount], exponent, value < 0, text)
            : LayOutInteger(digits[..digitCount], exponent, value < 0, text);
    }

    // The significant digits of a normal number, and the decimal exponent of the first of them.
    private static int FindDigits(double magnitude, Span<byte> digits, out int exponent)
    {
        ulong shortest = ShortestDecimal.Find(magnitude, out int lastExponent);
        Span<byte> all = stackalloc byte[MaxDigits];
        (ulong upper, ulong lower) = Math.DivRem(shortest, 100_000_000);
        (ulong first, upper) = Math.DivRem(upper, 100_000_000);
        all[0] = (byte)('0' + first);
        BinaryPrimitives.WriteUInt64LittleEndian(all[1..], DigitBlocks.Zeros | DigitBlocks.Eight(upper));
        BinaryPrimitives.WriteUInt64LittleEndian(all[9..], DigitBlocks.Zeros | DigitBlocks.Eight(lower));
        int start = all.IndexOfAnyExcept((byte)'0');
        int end = MaxDigits;
        while (all[end - 1] == '0')
        {
            end--;
        }

        exponent = lastExponent + MaxDigits - 1 - start;
        all[start..end].CopyTo(digits);
        return end - start;
    }

    // Subnormal numbers use the slower .NET formatter, whose output is then parsed.
    private static int FindSubnormalDigits(double magnitude, Span<byte> digits, out int exponent)
    {
        Span<byte> shortest = stackalloc byte[MaxLength];
        bool isFormatted = magnitude.TryFormat(shortest, out int shortestLength, "R", CultureInfo.InvariantCulture);
        System.Diagnostics.Debug.Assert(isFormatted, "The shortest representation of any double fits in 32 bytes.");
        return SplitDigits(shortest[..shortestLength], digits, out exponent);
    }

    // Splits text such as 120.5 or 1.2E-07 into its significant digits and the decimal exponent of the first digit.
    private static int SplitDigits(ReadOnlySpan<byte> text, Span<byte> digits, out int exponent)
    {
        int mark = text.IndexOf((byte)'E');
        exponent = mark < 0 ? 0 : int.Parse(text[(mark + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        ReadOnlySpan<byte> mantissa = mark < 0 ? text : text[..mark];
        int point = mantissa.IndexOf((byte)'.');
        point = point < 0 ? mantissa.Length : point;
        int count = 0;
        for (int i = 0; i < mantissa.Length; i++)
        {
            if (i == point || (count == 0 && mantissa[i] == '0'))
            {
                continue;
            }

            if (count == 0)
            {
                exponent += i < point ? point - 1 - i : point - i;
            }

            digits[count++] = mantissa[i];
        }

        while (count > 1 && digits[count - 1] == '0')
        {
            count--;
        }

        return count;
    }

    private static int LayOutScientific(ReadOnlySpan<byte> digits, int exponent, bool isNegative, Span<byte> text)
    {
        int position = 0;
        if (isNegative)
        {
            text[position++] = (byte)'-';
        }

        text[position++] = digits[0];
        if (digits.Length > 1)
        {
            text[position++] = (byte)'.';
            digits[1..].CopyTo(text[position..]);
            position += digits.Length - 1;
        }

        text[position++] = (byte)'e';
        text[position++] = exponent < 0 ? (byte)'-' : (byte)'+';
        exponent = Math.Abs(exponent);
        if (exponent < 10)
        {
            text[position++] = (byte)'0';
        }

        Utf8Formatter.TryFormat(exponent, text[position..], out int exponentLength);
        return position + exponentLength;
    }

    private static int LayOutInteger(ReadOnlySpan<byte> digits, int exponent, bool isNegative, Span<byte> text)
    {
        int position = 0;
        if (isNegative)
        {
            text[position++] = (byte)'-';
        }

        digits.CopyTo(text[position..]);
        text.Slice(position + digits.Length, exponent + 1 - digits.Length).Fill((byte)'0');
        return position + exponent + 1;
    }

    private static int Copy(ReadOnlySpan<byte> source, Span<byte> text)
    {
        source.CopyTo(text);
        return source.Length;
    }
}
