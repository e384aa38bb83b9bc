using System.Runtime.InteropServices;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>A leaf sample in the layout of <see cref="Codecs.ChunkCodec.Raw"/>, so that readers and flushes use leaves without copying.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct LeafSample
{
    public const int SizeBytes = 16;

    private readonly long _timestamp; // little-endian
    private ulong _value;             // little-endian; 8-byte aligned for atomic stores

    public LeafSample(long timestampNs, double value)
    {
        _timestamp = LittleEndian(timestampNs);
        _value = (ulong)LittleEndian(BitConverter.DoubleToInt64Bits(value));
    }

    public readonly long TimestampNs => LittleEndian(_timestamp);

    public readonly double Value => BitConverter.Int64BitsToDouble(LittleEndian((long)_value));

    /// <summary>Atomically replaces the value in place. Returns false if the bits are unchanged.</summary>
    public bool TrySetValue(double value)
    {
        ulong bits = (ulong)LittleEndian(BitConverter.DoubleToInt64Bits(value));
        if (bits == _value)
        {
            return false;
        }

        Volatile.Write(ref _value, bits);
        return true;
    }

    /// <summary>The index of the first of <paramref name="count"/> samples at or after a timestamp; the count if there is none.</summary>
    public static unsafe int FirstNotBefore(LeafSample* samples, int count, long timestampNs)
    {
        int low = 0;
        while (low < count)
        {
            int middle = (low + count) >> 1;
            if (samples[middle].TimestampNs < timestampNs)
            {
                low = middle + 1;
            }
            else
            {
                count = middle;
            }
        }

        return low;
    }

    /// <summary>Like <see cref="FirstNotBefore"/>, but faster if the index is at or near the end, as it is for most new samples.</summary>
    public static unsafe int FirstNotBeforeFromEnd(LeafSample* samples, int count, long timestampNs)
    {
        while (count > 0 && samples[count - 1].TimestampNs >= timestampNs)
        {
            count--;
        }

        return count;
    }

    private static long LittleEndian(long value) =>
        BitConverter.IsLittleEndian ? value : System.Buffers.Binary.BinaryPrimitives.ReverseEndianness(value);
}
