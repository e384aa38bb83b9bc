namespace Tsdb.Model.Formatting;

/// <summary>The kinds of MessagePack values in a response of <c>/query</c>.</summary>
internal enum MessagePackKind
{
    Null,
    Boolean,
    Integer,
    Unsigned,
    Float,
    Text,
    Array,
    Map,
}

/// <summary>A MessagePack scalar, or the header of a string, array or map. See https://github.com/msgpack/msgpack/blob/master/spec.md.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="HeaderBytes">Its length, without the bytes of a string.</param>
/// <param name="Number">The bits of a scalar, or the number of bytes, items or pairs that follow.</param>
internal readonly record struct MessagePackToken(MessagePackKind Kind, int HeaderBytes, long Number)
{
    /// <summary>Its length, with the bytes of a string.</summary>
    public long LengthBytes => HeaderBytes + (Kind == MessagePackKind.Text ? Number : 0);

    /// <summary>The number of values that an array or a map contains, counting keys.</summary>
    public long NestedCount => Kind switch
    {
        MessagePackKind.Array => Number,
        MessagePackKind.Map => 2 * Number,
        _ => 0,
    };

    /// <summary>A bool, long, ulong or double; null for the other kinds.</summary>
    public object? Scalar => Kind switch
    {
        MessagePackKind.Boolean => Number != 0,
        MessagePackKind.Integer => Number,
        MessagePackKind.Unsigned => (ulong)Number,
        MessagePackKind.Float => BitConverter.Int64BitsToDouble(Number),
        _ => null,
    };

    /// <summary>Reads the first token. Returns false if there are fewer bytes than its <see cref="HeaderBytes"/>, which is set even then.</summary>
    /// <exception cref="FormatException">It is of another kind.</exception>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out MessagePackToken token)
    {
        token = bytes.IsEmpty ? new(MessagePackKind.Null, 1, 0) : OfType(bytes[0]);
        if (bytes.Length < token.HeaderBytes)
        {
            return false;
        }

        bool isNegative = token.Kind == MessagePackKind.Integer && token.HeaderBytes > 1 && (sbyte)bytes[1] < 0;
        long number = isNegative ? -1 : token.Number;
        foreach (byte next in bytes[1..token.HeaderBytes])
        {
            number = (number << 8) | next;
        }

        token = token with { Number = number };
        return true;
    }

    // The first byte either holds the number, or says how many big-endian bytes do.
    private static MessagePackToken OfType(byte type) => type switch
    {
        < 0x80 or >= 0xE0 => new(MessagePackKind.Integer, 1, (sbyte)type),
        < 0x90 => new(MessagePackKind.Map, 1, type & 0x0F),
        < 0xA0 => new(MessagePackKind.Array, 1, type & 0x0F),
        < 0xC0 => new(MessagePackKind.Text, 1, type & 0x1F),
        0xC0 => new(MessagePackKind.Null, 1, 0),
        0xC2 or 0xC3 => new(MessagePackKind.Boolean, 1, type - 0xC2),
        0xCB => new(MessagePackKind.Float, 1 + sizeof(double), 0),
        >= 0xCC and <= 0xCF => new(MessagePackKind.Unsigned, 1 + (1 << (type - 0xCC)), 0),
        >= 0xD0 and <= 0xD3 => new(MessagePackKind.Integer, 1 + (1 << (type - 0xD0)), 0),
        >= 0xD9 and <= 0xDB => new(MessagePackKind.Text, 1 + (1 << (type - 0xD9)), 0),
        0xDC or 0xDD => new(MessagePackKind.Array, 1 + (2 << (type - 0xDC)), 0),
        0xDE or 0xDF => new(MessagePackKind.Map, 1 + (2 << (type - 0xDE)), 0),
        _ => throw new FormatException($"unexpected MessagePack type 0x{type:X2}"),
    };
}
