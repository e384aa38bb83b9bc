using System.Buffers.Binary;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Samples;

namespace Tsdb.Codecs.Decimals;

/// <summary>The values of a column with no integer form, stored bit for bit: NaN, infinities, negative zero and longer decimals.</summary>
/// <remarks>
/// <code>
///  count varint | per exception: varint 2 * (indexes skipped since the previous exception) + (1 for the staleness marker) | [f64 LE otherwise]
/// </code>
/// Authoritative: docs/formats/chunks.md#exceptions. Safe on any bytes; thread-safe.
/// </remarks>
internal static class ValueExceptions
{
    /// <summary>Returns the maximum encoded size of the given number of exceptions.</summary>
    public static int MaxLengthOf(int count) => checked(Varint.MaxLength32 + (count * (Varint.MaxLength32 + sizeof(double))));

    /// <summary>Writes the values at the given ascending indexes and returns the number of bytes written.</summary>
    public static int Write(ReadOnlySpan<double> values, IReadOnlyList<int> indexes, Span<byte> destination)
    {
        int length = Varint.Write(destination, (uint)indexes.Count);
        int expected = 0;
        for (int i = 0; i < indexes.Count; i++)
        {
            double value = values[indexes[i]];
            bool isStale = StalenessMarker.Is(value);
            length += Varint.Write(destination[length..], (2 * (ulong)(indexes[i] - expected)) + (isStale ? 1u : 0));
            if (!isStale)
            {
                BinaryPrimitives.WriteDoubleLittleEndian(destination[length..], value);
                length += sizeof(double);
            }

            expected = indexes[i] + 1;
        }

        return length;
    }

    /// <summary>Reads the exceptions into their slots and advances the position; returns false if the bytes are invalid.</summary>
    public static bool TryApply(ReadOnlySpan<byte> source, ref int position, Span<double> values)
    {
        if (!Varint.TryReadCount(source, ref position, values.Length, out int count))
        {
            return false;
        }

        long index = -1;
        for (int i = 0; i < count; i++)
        {
            if (!Varint.TryReadUInt32(source, ref position, out uint step))
            {
                return false;
            }

            index += 1 + (step >> 1);
            if (index >= values.Length)
            {
                return false;
            }

            if ((step & 1) != 0)
            {
                values[(int)index] = StalenessMarker.Value;
            }
            else if (source.Length - position >= sizeof(double))
            {
                values[(int)index] = BinaryPrimitives.ReadDoubleLittleEndian(source[position..]);
                position += sizeof(double);
            }
            else
            {
                return false;
            }
        }

        return true;
    }
}
