using System.Buffers.Binary;
using System.Text;

namespace Tsdb.Client.Transport;

/// <summary>Decodes the subset of MessagePack that the server sends. See https://github.com/msgpack/msgpack/blob/master/spec.md.</summary>
internal static class MessagePack
{
    private const int MaxDepth = 16;

    /// <summary>Returns the first value. A map is a dictionary with string keys, and an array an array of objects.</summary>
    /// <exception cref="FormatException">The bytes are truncated or not in that subset.</exception>
    public static object? Decode(ReadOnlySpan<byte> bytes) => Read(ref bytes, 0);

    /// <summary>Advances over values as far as the bytes go, so that a later call with more bytes can resume. Returns true if none is pending.</summary>
    /// <exception cref="FormatException">The bytes are not in the subset.</exception>
    public static bool TrySkip(ReadOnlySpan<byte> bytes, ref int position, ref long pending)
    {
        for (; pending > 0 && position < bytes.Length; pending--)
        {
            ReadOnlySpan<byte> rest = bytes[position..];
            long count = rest[0] is 0xDB or 0xDD or 0xDF && rest.Length > sizeof(uint) ? BinaryPrimitives.ReadUInt32BigEndian(rest[1..]) : 0;
            (long length, long items) = rest[0] switch
            {
                < 0x80 or 0xC0 or 0xC2 or 0xC3 => (1L, 0L),
                < 0x90 => (1, 2 * (rest[0] & 0x0F)),
                < 0xA0 => (1, rest[0] & 0x0F),
                < 0xC0 => (1 + (rest[0] & 0x1F), 0),
                0xCB or 0xCF or 0xD3 => (1 + sizeof(long), 0),
                0xDB => (1 + sizeof(uint) + count, 0),
                0xDD => (1 + sizeof(uint), count),
                0xDF => (1 + sizeof(uint), 2 * count),
                var tag => throw Unsupported(tag),
            };
            if (length > rest.Length)
            {
                return false;
            }

            (position, pending) = (position + (int)length, pending + items);
        }

        return pending == 0;
    }

    private static object? Read(ref ReadOnlySpan<byte> rest, int depth)
    {
        byte tag = depth < MaxDepth ? Take(ref rest, 1)[0] : throw new FormatException("The MessagePack value is nested too deeply.");
        return tag switch
        {
            < 0x80 => (long)tag,
            < 0x90 => ReadMap(ref rest, tag & 0x0F, depth),
            < 0xA0 => ReadArray(ref rest, tag & 0x0F, depth),
            < 0xC0 => Encoding.UTF8.GetString(Take(ref rest, tag & 0x1F)),
            0xC0 => null,
            0xC2 or 0xC3 => tag == 0xC3,
            0xCB => BinaryPrimitives.ReadDoubleBigEndian(Take(ref rest, sizeof(double))),
            0xCF => BinaryPrimitives.ReadUInt64BigEndian(Take(ref rest, sizeof(ulong))),
            0xD3 => BinaryPrimitives.ReadInt64BigEndian(Take(ref rest, sizeof(long))),
            0xDB => Encoding.UTF8.GetString(Take(ref rest, ReadCount(ref rest))),
            0xDD => ReadArray(ref rest, ReadCount(ref rest), depth),
            0xDF => ReadMap(ref rest, ReadCount(ref rest), depth),
            _ => throw Unsupported(tag),
        };
    }

    private static object?[] ReadArray(ref ReadOnlySpan<byte> rest, int count, int depth)
    {
        object?[] items = new object?[count];
        for (int i = 0; i < count; i++)
        {
            items[i] = Read(ref rest, depth + 1);
        }

        return items;
    }

    private static Dictionary<string, object?> ReadMap(ref ReadOnlySpan<byte> rest, int count, int depth)
    {
        var members = new Dictionary<string, object?>();
        for (int i = 0; i < count; i++)
        {
            members[(string)Read(ref rest, depth + 1)!] = Read(ref rest, depth + 1);
        }

        return members;
    }

    // Every element takes at least a byte, which bounds the allocation.
    private static int ReadCount(ref ReadOnlySpan<byte> rest) =>
        BinaryPrimitives.ReadUInt32BigEndian(Take(ref rest, sizeof(uint))) is var count && count <= rest.Length ? (int)count : throw Truncated();

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest, int length)
    {
        ReadOnlySpan<byte> taken = length <= rest.Length ? rest[..length] : throw Truncated();
        rest = rest[length..];
        return taken;
    }

    private static FormatException Unsupported(byte tag) => new($"Unsupported MessagePack type 0x{tag:X2}.");

    private static FormatException Truncated() => new("The MessagePack value is truncated.");
}
