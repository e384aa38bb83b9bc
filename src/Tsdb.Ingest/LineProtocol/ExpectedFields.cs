using System.Runtime.CompilerServices;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// Fast path for lines whose fields have the order and kinds of the prefix's template, which is nearly all lines. Other lines, and those with long numbers or
/// multi-line strings, use the general path in <see cref="LineReader"/>; both paths give the same result.
/// </summary>
internal static class ExpectedFields
{
    /// <summary>The maximum digit count for which both the integer and the power of ten that divides it are exact doubles.</summary>
    private const int ExactDigits = 15;

    /// <summary>Reads fields.</summary>
    /// <param name="text">The text.</param>
    /// <param name="at">Where the first field begins.</param>
    /// <param name="template">What to expect.</param>
    /// <param name="fields">Receives the values and their count.</param>
    /// <param name="expected">The number of fields in the template; at most the capacity of <paramref name="fields"/>.</param>
    /// <returns>The offset of the space after the fields; -1 if the fast path does not apply.</returns>
    public static int Read(ReadOnlySpan<byte> text, int at, FieldTemplate template, LineFields fields, int expected)
    {
        fields.Clear();
        Span<double> values = fields.FirstValues(expected);
        for (int index = 0; index < values.Length; index++)
        {
            int length = template.MatchAt(index, text, at);
            if (length == 0)
            {
                break;
            }

            FieldKind kind = template.KindAt(index);
            at = kind <= FieldKind.Integer ? ReadNumber(text, at + length, kind, out values[index]) : ReadOther(text, at + length, kind, fields, index);
            if ((uint)at >= (uint)text.Length)
            {
                break; // not the expected kind, or possibly truncated
            }

            if (text[at] == ' ')
            {
                fields.Count = index + 1;
                return at;
            }

            if (text[at] != ',')
            {
                break;
            }

            at++;
        }

        return -1;
    }

    // The general path keeps multi-line strings, since it knows where to resume if the rest of the line is invalid.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int ReadOther(ReadOnlySpan<byte> text, int start, FieldKind kind, LineFields fields, int index)
    {
        ref FieldToken token = ref fields.TokenAt(index);
        int end = fields.ReadValue(text, start, index, ref token);
        return end < 0 || token.Kind != kind || fields.HasWideInteger || (kind == FieldKind.String && text[start..end].Contains((byte)'\n')) ? -1 : end;
    }

    // Reads digits with an optional sign, and an integer's suffix or a float's optional fraction; the caller checks what follows. Otherwise returns -1.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ReadNumber(ReadOnlySpan<byte> text, int start, FieldKind kind, out double value)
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
            if (kind == FieldKind.Integer)
            {
                value = isNegative ? -(long)digits : (long)digits; // an integer has no negative zero
                return next == 'i' && digitCount <= ExactDigits ? at + 1 : -1;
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
