using System.Text;
using Tsdb.Model.Formatting;

namespace Tsdb.Client.Transport;

/// <summary>Decodes whole documents of <see cref="MessagePackToken"/>.</summary>
internal static class MessagePack
{
    private const int MaxDepth = 16;

    /// <summary>Returns the first value. A map is a dictionary with string keys, and an array an array of objects.</summary>
    /// <exception cref="FormatException">The bytes are truncated or have an unknown type.</exception>
    public static object? Decode(ReadOnlySpan<byte> bytes) => Read(ref bytes, 0);

    /// <summary>Advances over values as far as the bytes go, so that a later call with more bytes can resume. Returns true if none is pending.</summary>
    /// <exception cref="FormatException">The bytes have an unknown type.</exception>
    public static bool TrySkip(ReadOnlySpan<byte> bytes, ref int position, ref long pending)
    {
        while (pending > 0 && TryReadWhole(bytes[position..], out MessagePackToken token))
        {
            position += (int)token.LengthBytes;
            pending += token.NestedCount - 1;
        }

        return pending == 0;
    }

    private static bool TryReadWhole(ReadOnlySpan<byte> bytes, out MessagePackToken token) =>
        MessagePackToken.TryRead(bytes, out token) && token.LengthBytes <= bytes.Length;

    private static object? Read(ref ReadOnlySpan<byte> rest, int depth)
    {
        if (depth == MaxDepth)
        {
            throw new FormatException("The MessagePack value is nested too deeply.");
        }

        // Every nested value takes at least a byte, which bounds the allocation.
        if (!TryReadWhole(rest, out MessagePackToken token) || token.NestedCount > rest.Length)
        {
            throw new FormatException("The MessagePack value is truncated.");
        }

        ReadOnlySpan<byte> text = rest[token.HeaderBytes..(int)token.LengthBytes];
        rest = rest[(int)token.LengthBytes..];
        return token.Kind switch
        {
            MessagePackKind.Text => Encoding.UTF8.GetString(text),
            MessagePackKind.Array => ReadArray(ref rest, (int)token.Number, depth),
            MessagePackKind.Map => ReadMap(ref rest, (int)token.Number, depth),
            _ => token.Scalar,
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
}
