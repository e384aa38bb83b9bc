using System.Buffers.Binary;
using Tsdb.Codecs.Bits;

namespace Tsdb.Storage.Records;

/// <summary>Collects the payload of a record or section in memory. Integers are little-endian. Not thread-safe.</summary>
internal sealed class PayloadBuilder
{
    private byte[] _bytes = new byte[1024];

    /// <summary>Bytes written so far.</summary>
    public int LengthBytes { get; private set; }

    /// <summary>The payload so far.</summary>
    public ReadOnlySpan<byte> Payload => _bytes.AsSpan(0, LengthBytes);

    public void Clear() => LengthBytes = 0;

    /// <summary>Reads what <see cref="WriteSized"/> wrote, and advances past it.</summary>
    public static bool TryReadSized(ReadOnlySpan<byte> payload, scoped ref int position, out ReadOnlySpan<byte> bytes)
    {
        bool isValid = Varint.TryReadCount(payload, ref position, payload.Length, out int length) && length <= payload.Length - position;
        bytes = isValid ? payload.Slice(position, length) : [];
        position += bytes.Length;
        return isValid;
    }

    /// <summary>Appends bytes after their length as a varint.</summary>
    public void WriteSized(ReadOnlySpan<byte> bytes)
    {
        WriteVarint((uint)bytes.Length);
        Write(bytes);
    }

    /// <summary>Appends a byte.</summary>
    public void WriteByte(byte value) => Reserve(1)[0] = value;

    /// <summary>Appends 4 bytes.</summary>
    public void WriteUInt32(uint value) => BinaryPrimitives.WriteUInt32LittleEndian(Reserve(sizeof(uint)), value);

    /// <summary>Appends 8 bytes.</summary>
    public void WriteUInt64(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Reserve(sizeof(ulong)), value);

    /// <summary>Appends an IEEE-754 double, bit for bit.</summary>
    public void WriteDouble(double value) => WriteUInt64(BitConverter.DoubleToUInt64Bits(value));

    /// <summary>Appends a varint.</summary>
    public void WriteVarint(ulong value)
    {
        int written = Varint.Write(GetSpan(Varint.MaxLength), value);
        LengthBytes += written;
    }

    /// <summary>Appends a zig-zag varint.</summary>
    public void WriteZigZag(long value) => WriteVarint(ZigZag.Encode(value));

    /// <summary>Appends bytes.</summary>
    public void Write(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Reserve(bytes.Length));

    private Span<byte> Reserve(int count)
    {
        Span<byte> span = GetSpan(count);
        LengthBytes += count;
        return span;
    }

    private Span<byte> GetSpan(int count)
    {
        int needed = checked(LengthBytes + count);
        if (needed > _bytes.Length)
        {
            int doubled = (int)Math.Min(2L * _bytes.Length, Array.MaxLength);
            Array.Resize(ref _bytes, Math.Max(needed, doubled));
        }

        return _bytes.AsSpan(LengthBytes, count);
    }
}
