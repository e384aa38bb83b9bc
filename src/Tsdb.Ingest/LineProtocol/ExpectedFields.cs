using System.Runtime.CompilerServices;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// Fast path for lines whose fields have the order and kinds of the prefix's template, which is nearly all lines. Other lines use the general path in
/// <see cref="LineReader"/>; both paths give the same result.
/// </summary>
/// <remarks>Templates of floats and integers have a loop of their own: it makes no calls, and keeps its state in registers.</remarks>
internal static class ExpectedFields
{
    /// <summary>The maximum digit count for which both the integer and the power of ten that divides it are exact doubles.</summary>
    private const int ExactDigits = 15;

    /// <summary>Reads plain floats and integers, for a template that <see cref="FieldTemplate.HasOnlyNumbers"/>.</summary>
    /// <param name="text">The text.</param>
    /// <param name="at">Where the first field begins.</param>
    /// <param name="template">What to expect.</param>
    /// <param name="values">Receives the values; as long as the template has fields.</param>
    /// <param name="count">How many fields there were.</param>
    /// <returns>The offset of the space after the fields; -1 if the fast path does not apply.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)] // profile-guided inlining would make the loop spill its registers
    public static int ReadNumbers(ReadOnlySpan<byte> text, int at, FieldTemplate template, Span<double> values, out int count)
    {
        for (int index = 0; index < values.Length; index++)
        {
            int length = template.MatchAt(index, text, at);
            if (length == 0)
            {
                break;
            }

            at = ReadNumber(text, at + length, out values[index]);
            if ((uint)at >= (uint)text.Length || (text[at - 1] == 'i') != (template.KindAt(index) == FieldKind.Integer))
            {
                break; // not a plain number of the expected kind, or possibly truncated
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

    /// <summary>Like <see cref="ReadNumbers"/>, for a template with any kinds. <paramref name="fields"/> must have the capacity for it.</summary>
    public static int ReadMixed(ReadOnlySpan<byte> text, int at, FieldTemplate template, LineFields fields, out int count)
    {
        for (int index = 0; index < template.Count && template.MatchAt(index, text, at) is > 0 and int length; index++)
        {
            ref FieldToken token = ref fields.TokenAt(index);
            at = fields.ReadValue(text, at + length, index, ref token);

            // The general path adds exact copies, and knows where to resume if a line is invalid after a multi-line string.
            if ((uint)at >= (uint)text.Length || token.Kind != template.KindAt(index) || fields.HasWideInteger
                || (token.Kind == FieldKind.String && token.Content.Of(text).Contains((byte)'\n')))
            {
                break;
            }

            if (text[at] == ' ')
            {
                count = index + 1;
                return at;
            }

            if (text[at++] != ',')
            {
                break;
            }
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
