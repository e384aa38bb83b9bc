using System.Buffers.Text;
using System.Text;

namespace Tsdb.Client.Writing;

/// <summary>Formats sample values so that the server's JSON import reads the same bits.</summary>
internal static class NumberText
{
    /// <summary>The maximum length of a value.</summary>
    public const int MaxBytes = 24;

    private const int Decimals = 6;
    private const long Scale = 1_000_000;
    private const double MaxScaled = 1e15; // below 2^53, so scaled values are exact

    /// <summary>Writes a value and returns its length.</summary>
    public static int Format(double value, Span<byte> text)
    {
        // Integers and short decimals skip the search for the shortest digits. A division rounds correctly, as parsing the digits does.
        double magnitude = Math.Abs(value);
        double scaled = Math.Round(magnitude * Scale);
        bool isInteger = magnitude < MaxScaled && Math.Floor(magnitude) == magnitude;
        if (!isInteger && !(scaled < MaxScaled && scaled / Scale == magnitude))
        {
            return FormatGeneral(value, text);
        }

        text[0] = (byte)'-';
        int length = double.IsNegative(value) ? 1 : 0;
        Utf8Formatter.TryFormat(isInteger ? (long)magnitude : (long)scaled / Scale, text[length..], out int digits);
        length += digits;
        if (isInteger)
        {
            return length;
        }

        // The leading 1 keeps the zeros of the fraction, and becomes the point.
        Utf8Formatter.TryFormat(Scale + ((long)scaled % Scale), text[length..], out _);
        text[length] = (byte)'.';
        length += 1 + Decimals;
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
