using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Decimals;

namespace Tsdb.Storage.Wal.Format;

/// <summary>The values of a SAMPLES record: decimals with a common exponent if all values allow it, otherwise the doubles' bytes in 8 planes.</summary>
/// <remarks>
/// One tag byte, then (authoritative: docs/formats/wal.md#wal):
/// <code>
///  tag 0 to 6   each value as zig-zag varint m of at most 53 bits: the value is exactly m / 10^tag
///  tag 255      the lowest byte of all values, then the second, up to the highest: grouping similar bytes helps LZ4
/// </code>
/// Every double round-trips bit for bit: one that m cannot represent exactly (-0, NaN, long fractions) forces tag 255 for the record.
/// </remarks>
internal static class WalValueColumn
{
    /// <summary>The maximum encoded size per sample.</summary>
    public const int MaxBytesPerSample = sizeof(double);

    /// <summary>The fixed overhead of the column.</summary>
    public const int MaxExtraBytes = 1;

    private const byte BytePlanes = 255;
    private const int MaxExponent = 6;
    private const long MaxMantissa = 1L << 53; // beyond it, adjacent integers map to the same double
    private const int PieceLength = 64;

    private static readonly double[] PowersOfTen = [1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6];

    /// <summary>Writes the column and returns its length.</summary>
    public static int Write(ReadOnlySpan<double> values, Span<byte> destination)
    {
        int length = 0;

        // A value that is m / 10^k is also 10 m / 10^(k+1), so the lowest exponent that fits is the best. One that does not usually fails at once.
        for (int exponent = 0; exponent <= MaxExponent && length == 0; exponent++)
        {
            length = WriteDecimals(values, exponent, destination);
        }

        return length > 0 ? length : WriteBytePlanes(values, destination);
    }

    /// <summary>Fills <paramref name="values"/> from the bytes at <paramref name="position"/>. Returns false if they are malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, ref int position, Span<double> values)
    {
        if (position >= source.Length)
        {
            return false;
        }

        byte tag = source[position++];
        return tag switch
        {
            <= MaxExponent => TryReadDecimals(source, ref position, values, PowersOfTen[tag]),
            BytePlanes => TryReadBytePlanes(source, ref position, values),
            _ => false,
        };
    }

    private static int WriteDecimals(ReadOnlySpan<double> values, int exponent, Span<byte> destination)
    {
        Span<long> mantissas = stackalloc long[PieceLength];
        destination[0] = (byte)exponent;
        int length = 1;
        for (int first = 0; first < values.Length; first += PieceLength)
        {
            int count = Math.Min(PieceLength, values.Length - first);
            if (DecimalScale.ToIntegers(values.Slice(first, count), exponent, mantissas) > 0)
            {
                return 0;
            }

            foreach (long mantissa in mantissas[..count])
            {
                length = Write(destination, length, mantissa);
            }
        }

        return length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Write(Span<byte> destination, int length, long mantissa)
    {
        ulong folded = ZigZag.Encode(mantissa);
        if (folded < 1 << 14)
        {
            // A varint of 1 or 2 bytes, without a branch: percentages alternate between the two unpredictably.
            ulong isLong = unchecked(0x7F - folded) >> 63;
            destination[length] = (byte)(folded | (isLong << 7));
            destination[length + 1] = (byte)(folded >> 7);
            return length + 1 + (int)isLong;
        }

        return length + Varint.Write(destination[length..], folded);
    }

    private static bool TryReadDecimals(ReadOnlySpan<byte> source, ref int position, Span<double> values, double power)
    {
        for (int i = 0; i < values.Length; i++)
        {
            if (!Varint.TryReadZigZag(source, ref position, out long mantissa) || mantissa is < -MaxMantissa or > MaxMantissa)
            {
                return false;
            }

            values[i] = mantissa / power;
        }

        return true;
    }

    private static int WriteBytePlanes(ReadOnlySpan<double> values, Span<byte> destination)
    {
        destination[0] = BytePlanes;
        Span<byte> planes = destination.Slice(1, values.Length * sizeof(double));
        for (int plane = 0; plane < sizeof(double); plane++)
        {
            Span<byte> bytes = planes.Slice(plane * values.Length, values.Length);
            for (int i = 0; i < bytes.Length; i++)
            {
                bytes[i] = (byte)(BitConverter.DoubleToUInt64Bits(values[i]) >> (8 * plane));
            }
        }

        return 1 + planes.Length;
    }

    private static bool TryReadBytePlanes(ReadOnlySpan<byte> source, ref int position, Span<double> values)
    {
        int count = values.Length;
        if (source.Length - position < count * sizeof(double))
        {
            return false;
        }

        ReadOnlySpan<byte> planes = source.Slice(position, count * sizeof(double));
        for (int i = 0; i < count; i++)
        {
            // Unrolled and assembled in registers: a load of 8 bytes that were just stored one by one stalls.
            int low = planes[i] | (planes[count + i] << 8) | (planes[(2 * count) + i] << 16) | (planes[(3 * count) + i] << 24);
            int high = planes[(4 * count) + i] | (planes[(5 * count) + i] << 8) | (planes[(6 * count) + i] << 16) | (planes[(7 * count) + i] << 24);
            values[i] = BitConverter.Int64BitsToDouble(((long)high << 32) | (uint)low);
        }

        position += planes.Length;
        return true;
    }
}
