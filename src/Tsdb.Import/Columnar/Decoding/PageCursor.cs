using System.Buffers.Binary;

namespace Tsdb.Import.Columnar.Decoding;

/// <summary>Reads a page from its start. Reading beyond its end throws <see cref="FormatException"/>.</summary>
internal sealed class PageCursor(ReadOnlyMemory<byte> page)
{
    /// <summary>The bytes that have not been read.</summary>
    public ReadOnlyMemory<byte> Rest { get; private set; } = page;

    public static long FromZigZag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    public void Require(long lengthBytes)
    {
        if (lengthBytes < 0 || lengthBytes > Rest.Length)
        {
            throw new FormatException("a page ends before its values do");
        }
    }

    public ReadOnlyMemory<byte> Take(long lengthBytes)
    {
        Require(lengthBytes);
        ReadOnlyMemory<byte> taken = Rest[..(int)lengthBytes];
        Rest = Rest[(int)lengthBytes..];
        return taken;
    }

    /// <summary>Takes bytes that follow their length, an i32 LE.</summary>
    public ReadOnlyMemory<byte> TakePrefixed() => Take(BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int)).Span));

    public byte ReadByte() => Take(1).Span[0];

    public ulong ReadVarint()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = ReadByte();
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new FormatException("a number has more than 64 bits");
    }

    public int ReadCount() => ReadVarint() is <= int.MaxValue and ulong count ? (int)count : throw new FormatException("a count has more than 31 bits");

    public long ReadZigZag() => FromZigZag(ReadVarint());
}
