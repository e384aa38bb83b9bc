using System.Runtime.CompilerServices;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// Fast path for lines whose fields are plain numbers in the order of the prefix's template, which is nearly all lines. Other lines use the general path in
/// <see cref="LineReader"/>; both paths give the same result.
/// </summary>
internal static class ExpectedFields
{
    /// <summary>The maximum digit count for which both the integer and the power of ten that divides it are exact doubles.</summary>
    private const int ExactDigits = 15;

    /// <summary>Reads fields.</summary>
    /// <param name="text">The text.</param>
    /// <param name="at">Where the first field begins.</param>
    /// <param name="template">What to expect.</param>
    /// <param name="values">Receives the values; as long as the template has fields.</param>
    /// <param name="count">How many fields there were.</param>
    /// <returns>The offset of the space after the fields; -1 if the fast path does not apply.</returns>
    public static int Read(ReadOnlySpan<byte> text, int at, FieldTemplate template, Span<double> values, out int count)
    {
        for (int index = 0; index < values.Length; index++)
        {
            int length = template.MatchAt(index, text, at);
            if (length == 0)
            {
                break;
            }

            at = ReadNumber(text, at + length, out values[index]);
            if ((uint)at >= (uint)text.Length)
            {
                break; // not a plain number, or possibly truncated
            }

            if (text[at] == ' ')
            {
                count = index + 1;
                return at;
            }

            if (text[at] != ',')
            {
                break;
            }

            at++;
        }

        count = 0;
        return -1;
    }

    // Reads digits with an optional sign, decimal point or i suffix; the caller checks what follows. Returns -1 for anything else.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ReadNumber(ReadOnlySpan<byte> text, int start, out double value)
    {
        int at = start;
        bool isNegative = (uint)at < (uint)text.Length && text[at] == '-';
        at += isNegative ? 1 : 0;
        int digitsStart = at;
        ulong digits = IntegerText.TakeDigits(text, ref at, 0);
        int digitCount = at - digitsStart;
        if (digitCount > 0 && (uint)at < (uint)text.Length)
        {
            byte next = text[at];
            if (next == 'i' && digitCount <= ExactDigits)
            {
                value = isNegative ? -(long)digits : (long)digits; // an integer has no negative zero
                return at + 1;
            }

            int fractionDigits = 0;
            if (next == '.')
            {
                int fractionStart = ++at;
                digits = IntegerText.TakeDigits(text, ref at, digits);
                fractionDigits = at - fractionStart;
            }

            if (digitCount + fractionDigits <= ExactDigits)
            {
                double magnitude = fractionDigits == 0 ? (long)digits : (long)digits / FloatText.ExactPowerOfTen(fractionDigits);
                value = isNegative ? -magnitude : magnitude;
                return at;
            }
        }

        value = 0;
        return -1;
    }
}
