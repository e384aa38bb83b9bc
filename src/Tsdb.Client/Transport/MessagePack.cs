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
            _ => throw new FormatException($"Unsupported MessagePack type 0x{tag:X2}."),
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

    private static FormatException Truncated() => new("The MessagePack value is truncated.");
}
