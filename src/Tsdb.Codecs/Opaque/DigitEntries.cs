using System.Buffers;
using System.Runtime.Intrinsics;

namespace Tsdb.Codecs.Opaque;

/// <summary>
/// Stores values of equal length that differ only in up to 16 symbols, such as hexadecimal ids and UUIDs, in 4 bits per differing position. LZ4 finds no
/// matches in them. Safe on any bytes; thread-safe.
/// </summary>
/// <remarks>
/// <code>
///  template, as long as a value: 0xFF where the values differ | 16 symbols | for each value and each such position, its symbol's number, low nibble first
/// </code>
/// Authoritative: docs/formats/chunks.md#dictionary.
/// </remarks>
internal static class DigitEntries
{
    private const int SymbolCount = 16;
    private const byte Placeholder = 0xFF; // never in UTF-8

    /// <summary>Writes values and returns their length; 0 if they do not have this form, or do not fit.</summary>
    public static int Write(OpaqueSamples values, Span<byte> destination)
    {
        int length = values.ValueAt(0).Length;
        if (length + SymbolCount > destination.Length || !TryWriteTemplate(values, destination[..length]))
        {
            return 0;
        }

        ReadOnlySpan<byte> template = destination[..length];
        int lengthBytes = length + SymbolCount + (((template.Count(Placeholder) * values.Count) + 1) / 2);
        return lengthBytes <= destination.Length && TryWriteDigits(values.Bytes, template, destination[length..lengthBytes]) ? lengthBytes : 0;
    }

    /// <summary>Reads <paramref name="count"/> values, which fill <paramref name="values"/>. Returns false if the bytes are invalid.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, int count, Span<byte> values)
    {
        int length = values.Length / count;
        if (length * count != values.Length || source.Length < length + SymbolCount)
        {
            return false;
        }

        ReadOnlySpan<byte> template = source[..length];
        ReadOnlySpan<byte> packed = source[(length + SymbolCount)..];
        int digitsPerValue = template.Count(Placeholder);
        if (packed.Length != ((digitsPerValue * count) + 1) / 2)
        {
            return false;
        }

        byte[] digits = ArrayPool<byte>.Shared.Rent(packed.Length * 2);
        Unpack(packed, source.Slice(length, SymbolCount), digits);
        template.CopyTo(values);
        for (int filled = length; filled < values.Length; filled *= 2)
        {
            values[..Math.Min(filled, values.Length - filled)].CopyTo(values[filled..]);
        }

        for (int done = 0, start = 0; done < digitsPerValue;)
        {
            start += template[start..].IndexOf(Placeholder);
            int run = template[start..].IndexOfAnyExcept(Placeholder) is >= 0 and int end ? end : length - start;
            Scatter(digits.AsSpan(done), digitsPerValue, values[start..], length, run);
            (done, start) = (done + run, start + run);
        }

        ArrayPool<byte>.Shared.Return(digits);
        return true;
    }

    // Copies a run of digits into each value. For so few bytes, a call costs more than the copy.
    private static void Scatter(ReadOnlySpan<byte> digits, int digitsPerValue, Span<byte> values, int length, int run)
    {
        int done = 0;
        for (; done <= run - Vector128<byte>.Count; done += Vector128<byte>.Count)
        {
            for (int from = done, to = done; to < values.Length; from += digitsPerValue, to += length)
            {
                Vector128.Create(digits.Slice(from, Vector128<byte>.Count)).CopyTo(values.Slice(to, Vector128<byte>.Count));
            }
        }

        for (int from = done, to = done; done < run && to < values.Length; from += digitsPerValue, to += length)
        {
            digits.Slice(from, run - done).CopyTo(values[to..]);
        }
    }

    private static bool TryWriteTemplate(OpaqueSamples values, Span<byte> template)
    {
        values.ValueAt(0).CopyTo(template);
        for (int i = 1; i < values.Count; i++)
        {
            ReadOnlySpan<byte> value = values.ValueAt(i);
            if (value.Length != template.Length)
            {
                return false;
            }

            for (int position = 0; position < value.Length; position++)
            {
                template[position] = template[position] == value[position] ? value[position] : Placeholder;
            }
        }

        return true;
    }

    private static bool TryWriteDigits(ReadOnlySpan<byte> values, ReadOnlySpan<byte> template, Span<byte> destination)
    {
        destination.Clear();
        Span<byte> numbers = stackalloc byte[256]; // of each symbol, plus 1
        numbers.Clear();
        byte symbolCount = 0;
        int digit = 0;
        for (; !values.IsEmpty; values = values[template.Length..])
        {
            for (int position = 0; position < template.Length; position++)
            {
                if (template[position] != Placeholder)
                {
                    continue;
                }

                byte symbol = values[position];
                if (numbers[symbol] == 0)
                {
                    if (symbolCount == SymbolCount)
                    {
                        return false;
                    }

                    destination[symbolCount] = symbol;
                    numbers[symbol] = ++symbolCount;
                }

                destination[SymbolCount + (digit / 2)] |= (byte)((numbers[symbol] - 1) << (digit % 2 * 4));
                digit++;
            }
        }

        return true;
    }

    private static void Unpack(ReadOnlySpan<byte> packed, ReadOnlySpan<byte> symbols, Span<byte> digits)
    {
        int i = 0;
        for (var table = Vector128.Create(symbols); i <= packed.Length - Vector128<byte>.Count; i += Vector128<byte>.Count)
        {
            (Vector128<ushort> lower, Vector128<ushort> upper) = Vector128.Widen(Vector128.Create(packed[i..]));
            LookUp(table, lower).CopyTo(digits[(2 * i)..]);
            LookUp(table, upper).CopyTo(digits[((2 * i) + Vector128<byte>.Count)..]);
        }

        for (; i < packed.Length; i++)
        {
            (digits[2 * i], digits[(2 * i) + 1]) = (symbols[packed[i] & 0x0F], symbols[packed[i] >> 4]);
        }
    }

    // Moves the high nibble of each pair into the pair's second byte.
    private static Vector128<byte> LookUp(Vector128<byte> table, Vector128<ushort> pairs) =>
        Vector128.ShuffleNative(table, ((pairs | (pairs << 4)) & Vector128.Create((ushort)0x0F0F)).AsByte());
}
