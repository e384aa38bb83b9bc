using System.Buffers;
using System.Globalization;
using System.Text;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Import.Exposition;

/// <summary>Reads numbers and escaped texts as Go programs write them.</summary>
internal static class ExpositionText
{
    /// <summary>Reads a value: a decimal number within the range of a double, or a word for infinity or NaN in any case.</summary>
    public static bool TryReadNumber(ReadOnlySpan<byte> word, out double value)
    {
        value = 0;
        if (word.IsEmpty)
        {
            return false;
        }

        if (FloatText.TryParse(word, out value))
        {
            return double.IsFinite(value);
        }

        bool isNegative = word[0] == '-';
        bool isSigned = isNegative || word[0] == '+';
        ReadOnlySpan<byte> name = isSigned ? word[1..] : word;
        if (Ascii.EqualsIgnoreCase(name, "inf"u8) || Ascii.EqualsIgnoreCase(name, "infinity"u8))
        {
            value = isNegative ? double.NegativeInfinity : double.PositiveInfinity;
            return true;
        }

        value = double.NaN;
        return !isSigned && Ascii.EqualsIgnoreCase(name, "nan"u8);
    }

    /// <summary>Unescapes <c>\n</c>, <c>\\</c> and optionally <c>\"</c>; other backslashes are kept.</summary>
    /// <param name="raw">The text.</param>
    /// <param name="hasQuotes">Whether quotes are escaped.</param>
    /// <param name="buffer">Holds the unescaped text until it is reused.</param>
    public static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> raw, bool hasQuotes, ArrayBufferWriter<byte> buffer)
    {
        if (!raw.Contains((byte)'\\'))
        {
            return raw;
        }

        buffer.ResetWrittenCount();
        while (raw.IndexOf((byte)'\\') is var at and >= 0 && at + 1 < raw.Length)
        {
            buffer.Write(raw[..at]);
            byte next = raw[at + 1];
            bool isEscape = next is (byte)'n' or (byte)'\\' || (next == '"' && hasQuotes);
            buffer.Write(isEscape ? [next == 'n' ? (byte)'\n' : next] : raw.Slice(at, 2));
            raw = raw[(at + 2)..];
        }

        buffer.Write(raw);
        return buffer.WrittenSpan;
    }

    /// <summary>
    /// Normalizes a bucket bound or quantile, so that 1, 1.0 and 1e0 identify one series. Uses the shortest round-trip digits, with <c>.0</c> for integers and
    /// an exponent below 1e-4 and from 1e6. Non-numeric text is unchanged.
    /// </summary>
    public static ReadOnlySpan<byte> NormalizeBound(ReadOnlySpan<byte> text)
    {
        if (!TryReadNumber(text, out double bound))
        {
            return text;
        }

        return !double.IsFinite(bound) ? (double.IsNaN(bound) ? "NaN"u8 : bound > 0 ? "+Inf"u8 : "-Inf"u8)
            : bound == 0 ? "0.0"u8
            : Encoding.ASCII.GetBytes(Format(bound));
    }

    private static string Format(double bound)
    {
        const int maxPlain = 5; // the exponent of the largest number written without one
        const int minPlain = -4;
        string[] parts = Math.Abs(bound).ToString("R", CultureInfo.InvariantCulture).Split('E');
        int point = parts[0].IndexOf('.', StringComparison.Ordinal);
        string all = parts[0].Replace(".", "", StringComparison.Ordinal);
        string digits = all.TrimStart('0');
        int exponent = (point < 0 ? all.Length : point) - 1 - (all.Length - digits.Length);
        exponent += parts.Length > 1 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0;
        digits = digits.TrimEnd('0');
        string sign = bound < 0 ? "-" : "";
        if (exponent is > maxPlain or < minPlain)
        {
            string rest = digits.Length > 1 ? "." + digits[1..] : "";
            return string.Create(CultureInfo.InvariantCulture, $"{sign}{digits[0]}{rest}e{(exponent < 0 ? '-' : '+')}{Math.Abs(exponent):00}");
        }

        string plain = digits.PadLeft(digits.Length - Math.Min(exponent, 0), '0').PadRight(Math.Max(exponent, 0) + 2, '0');
        int whole = Math.Max(exponent, 0) + 1;
        return $"{sign}{plain[..whole]}.{plain[whole..]}";
    }
}
