using System.Buffers;
using System.Buffers.Binary;

namespace Tsdb.Ingest.Protobuf;

/// <summary>Writes the fields of a protobuf message to memory. Not thread-safe; reused.</summary>
/// <remarks>A nested message is written by a writer of its own and added whole, as its length comes first.</remarks>
internal sealed class ProtobufWriter
{
    private const int MaxVarintBytes = 10;

    private const uint Varint = 0;
    private const uint Fixed64 = 1;
    private const uint LengthDelimited = 2;

    private readonly ArrayBufferWriter<byte> _bytes = new(256);

    /// <summary>What was written; valid until the next write.</summary>
    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    /// <inheritdoc cref="Written"/>
    public ReadOnlyMemory<byte> WrittenMemory => _bytes.WrittenMemory;

    /// <summary>How many bytes were written.</summary>
    public int Length => _bytes.WrittenCount;

    public void Clear() => _bytes.ResetWrittenCount();

    /// <summary>Adds a field of type int64, uint64 or an enumeration.</summary>
    public void Integer(uint field, ulong value)
    {
        RawVarint((field << 3) | Varint);
        RawVarint(value);
    }

    /// <summary>Adds a field of type sint32 or sint64.</summary>
    public void Signed(uint field, long value) => Integer(field, Fold(value));

    /// <summary>Adds a field of type double.</summary>
    public void Double(uint field, double value)
    {
        RawVarint((field << 3) | Fixed64);
        RawDouble(value);
    }

    /// <summary>Adds a field of type fixed64 or sfixed64.</summary>
    public void Fixed(uint field, ulong value)
    {
        RawVarint((field << 3) | Fixed64);
        BinaryPrimitives.WriteUInt64LittleEndian(_bytes.GetSpan(sizeof(ulong)), value);
        _bytes.Advance(sizeof(ulong));
    }

    /// <summary>Adds a string, bytes, a nested message or packed numbers.</summary>
    public void Bytes(uint field, ReadOnlySpan<byte> bytes)
    {
        Head(field, bytes.Length);
        Raw(bytes);
    }

    /// <summary>Writes the tag and length of a field. The caller writes its bytes next.</summary>
    public void Head(uint field, int length)
    {
        RawVarint((field << 3) | LengthDelimited);
        RawVarint((ulong)length);
    }

    /// <summary>Adds bytes as they are.</summary>
    public void Raw(ReadOnlySpan<byte> bytes) => _bytes.Write(bytes);

    /// <summary>Adds one element of a packed double field.</summary>
    public void RawDouble(double value)
    {
        BinaryPrimitives.WriteDoubleLittleEndian(_bytes.GetSpan(sizeof(double)), value);
        _bytes.Advance(sizeof(double));
    }

    /// <summary>Adds one element of a packed integer field.</summary>
    public void RawVarint(ulong value)
    {
        Span<byte> span = _bytes.GetSpan(MaxVarintBytes);
        int length = 0;
        for (; value >= 0x80; value >>= 7)
        {
            span[length++] = (byte)(value | 0x80);
        }

        span[length++] = (byte)value;
        _bytes.Advance(length);
    }

    /// <summary>Adds one element of a packed sint64 field.</summary>
    public void RawSigned(long value) => RawVarint(Fold(value));

    private static ulong Fold(long value) => (ulong)((value << 1) ^ (value >> 63));
}
