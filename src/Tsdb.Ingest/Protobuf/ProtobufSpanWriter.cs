using System.Buffers.Binary;
using System.Numerics;

namespace Tsdb.Ingest.Protobuf;

/// <summary>
/// Writes a protobuf message, nested messages included, into one buffer of fixed size. Past the end of the buffer it only counts, so that the caller learns
/// the size before allocating it.
/// </summary>
/// <param name="destination">The buffer.</param>
internal ref struct ProtobufSpanWriter(Span<byte> destination)
{
    private const uint Varint = 0;
    private const uint Fixed64 = 1;
    private const uint LengthDelimited = 2;

    private readonly Span<byte> _destination = destination;

    /// <summary>The length of the message so far. The buffer holds the message only if this does not exceed it.</summary>
    public long Length { get; private set; }

    /// <summary>Adds a field of type int64, uint64, bool or an enumeration.</summary>
    public void Integer(uint field, ulong value)
    {
        AddVarint((field << 3) | Varint);
        AddVarint(value);
    }

    /// <summary>Adds a field of type sint32.</summary>
    public void Signed(uint field, int value) => Integer(field, (uint)((value << 1) ^ (value >> 31)));

    /// <summary>Adds a field of 8 bytes.</summary>
    public void Fixed(uint field, ulong bits)
    {
        AddVarint((field << 3) | Fixed64);
        BinaryPrimitives.TryWriteUInt64LittleEndian(Advance(sizeof(ulong)), bits);
    }

    /// <summary>Adds a string or bytes.</summary>
    public void Bytes(uint field, scoped ReadOnlySpan<byte> bytes)
    {
        AddVarint((field << 3) | LengthDelimited);
        AddVarint((ulong)bytes.Length);
        bytes.TryCopyTo(Advance(bytes.Length));
    }

    /// <summary>Begins a nested message and returns the value for <see cref="EndMessage"/>.</summary>
    public long BeginMessage(uint field)
    {
        AddVarint((field << 3) | LengthDelimited);
        return ++Length; // most message lengths fit in 1 byte
    }

    /// <summary>Ends a nested message by writing its length in front of it.</summary>
    public void EndMessage(long start)
    {
        long length = Length - start;
        int size = SizeOf((ulong)length);
        Length += size - 1;
        if (Length <= _destination.Length)
        {
            _destination.Slice((int)start, size > 1 ? (int)length : 0).CopyTo(_destination[((int)start + size - 1)..]);
            WriteVarint(_destination.Slice((int)start - 1, size), (ulong)length);
        }
    }

    private static int SizeOf(ulong varint) => (BitOperations.Log2(varint) / 7) + 1;

    private static void WriteVarint(Span<byte> bytes, ulong value)
    {
        for (int i = 0; i < bytes.Length; i++, value >>= 7)
        {
            bytes[i] = (byte)(value < 0x80 ? value : value | 0x80);
        }
    }

    private void AddVarint(ulong value) => WriteVarint(Advance(SizeOf(value)), value);

    // Returns the next bytes of the buffer; empty if they do not fit.
    private Span<byte> Advance(int count)
    {
        Length += count;
        return Length <= _destination.Length ? _destination.Slice((int)Length - count, count) : [];
    }
}
