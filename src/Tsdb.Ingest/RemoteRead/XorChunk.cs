using System.Numerics;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>Encodes floats as a chunk of Prometheus' encoding XOR (prometheus/prometheus, <c>tsdb/docs/format/chunks.md</c>). Stateless.</summary>
/// <remarks>
/// <code>
///  sample count   u16 BE              first sample   varint milliseconds, 64 raw value bits
///  second sample  uvarint delta, then XOR code        next samples   delta-of-delta code, then XOR code
///
///  delta-of-delta        code                 value XOR previous        code
///  0                     0                    0                         0
///  [-8191, 8192]         10   + 14 bits       fits previous window      10 + window bits
///  [-65535, 65536]       110  + 17 bits       new window                11 + 5 leading + 6 length + bits
///  [-524287, 524288]     1110 + 20 bits       (length 64 is stored as 0; leading is clamped to 31)
///  any other             1111 + 64 bits
/// </code>
/// </remarks>
internal static class XorChunk
{
    /// <summary>The samples per chunk, as in Prometheus.</summary>
    public const int MaxSamples = 120;

    private const int MaxLeading = 31;

    /// <summary>Encodes samples, at least one.</summary>
    /// <returns>The chunk; valid until the writer is used again.</returns>
    public static ReadOnlySpan<byte> Encode(ReadOnlySpan<long> timesMs, ReadOnlySpan<double> values, HighBitWriter bits)
    {
        bits.Clear();
        bits.Bits((ulong)timesMs.Length, 16);
        WriteVarint(bits, (ulong)((timesMs[0] << 1) ^ (timesMs[0] >> 63)));
        bits.Double(values[0]);
        var window = new Window(-1, 0);
        long delta = 0;
        for (int i = 1; i < timesMs.Length; i++)
        {
            long previous = delta;
            delta = unchecked(timesMs[i] - timesMs[i - 1]);
            if (i == 1)
            {
                WriteVarint(bits, (ulong)delta);
            }
            else
            {
                WriteDeltaOfDelta(bits, unchecked(delta - previous));
            }

            WriteXor(bits, BitConverter.DoubleToUInt64Bits(values[i]) ^ BitConverter.DoubleToUInt64Bits(values[i - 1]), ref window);
        }

        return bits.Finish();
    }

    private static void WriteDeltaOfDelta(HighBitWriter bits, long value)
    {
        if (value == 0)
        {
            bits.Bits(0, 1);
        }
        else if (Fits(value, 14))
        {
            bits.Bits(0b10, 2);
            bits.Bits((ulong)value, 14);
        }
        else if (Fits(value, 17))
        {
            bits.Bits(0b110, 3);
            bits.Bits((ulong)value, 17);
        }
        else if (Fits(value, 20))
        {
            bits.Bits(0b1110, 4);
            bits.Bits((ulong)value, 20);
        }
        else
        {
            bits.Bits(0b1111, 4);
            bits.Bits((ulong)value, 64);
        }
    }

    private static void WriteXor(HighBitWriter bits, ulong difference, ref Window window)
    {
        if (difference == 0)
        {
            bits.Bits(0, 1);
            return;
        }

        int leading = Math.Min(BitOperations.LeadingZeroCount(difference), MaxLeading);
        int trailing = BitOperations.TrailingZeroCount(difference);
        if (window.Leading >= 0 && leading >= window.Leading && trailing >= window.Trailing)
        {
            bits.Bits(0b10, 2);
            bits.Bits(difference >> window.Trailing, 64 - window.Leading - window.Trailing);
            return;
        }

        int length = 64 - leading - trailing;
        window = new Window(leading, trailing);
        bits.Bits(0b11, 2);
        bits.Bits((ulong)leading, 5);
        bits.Bits((ulong)length & 63, 6);
        bits.Bits(difference >> trailing, length);
    }

    // The range is that of Prometheus, one above two's complement; its reader undoes it.
    private static bool Fits(long value, int count) => value >= 1 - (1L << (count - 1)) && value <= 1L << (count - 1);

    private static void WriteVarint(HighBitWriter bits, ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            bits.Byte((byte)(value | 0x80));
        }

        bits.Byte((byte)value);
    }

    private readonly record struct Window(int Leading, int Trailing);
}
