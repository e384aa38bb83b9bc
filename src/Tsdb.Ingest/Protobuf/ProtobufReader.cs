using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Tsdb.Ingest.Protobuf;

/// <summary>
/// A zero-copy reader of one protobuf message. Each method returns false if the input is truncated or malformed, after which the reader must not be used.
/// </summary>
/// <remarks>
/// A tag is the field number times 8 plus the wire type: 0 varint, 1 fixed 8 bytes, 2 length-delimited, 5 fixed 4 bytes. Groups (3 and 4) are rejected: no
/// supported message has any, and skipping them would need a stack. Non-inlined methods are static, because a call that takes the reader's address would keep
/// it out of registers throughout the caller. Source: https://protobuf.dev/programming-guides/encoding.
/// </remarks>
internal ref struct ProtobufReader(ReadOnlySpan<byte> message)
{
    private readonly ReadOnlySpan<byte> _message = message;

    /// <summary>Where the next field begins.</summary>
    public int Position { get; private set; }

    /// <summary>True when every field was read.</summary>
    public readonly bool IsAtEnd => Position == _message.Length;

    /// <summary>Reads the tag of the next field.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadTag(out uint tag)
    {
        bool isRead = TryReadVarint(out ulong value);
        tag = (uint)value;
        return isRead && value is >= 8 and <= uint.MaxValue;
    }

    /// <summary>Reads a varint; bits beyond 64 are dropped, as all readers do.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadVarint(out ulong value)
    {
        ReadOnlySpan<byte> message = _message;
        int position = Position;
        if ((uint)position < (uint)message.Length && message[position] < 0x80)
        {
            value = message[position];
            Position = position + 1;
            return true;
        }

        if ((uint)(position + 1) < (uint)message.Length && message[position + 1] < 0x80) // covers the length of most nested messages
        {
            value = (message[position] & 0x7FUL) | ((ulong)message[position + 1] << 7);
            Position = position + 2;
            return true;
        }

        (value, int length) = ReadLongVarint(message, position);
        Position = position + length;
        return length > 0;
    }

    /// <summary>Decodes a zig-zag (sint) value: 0, 1, 2, 3 … map to 0, -1, 1, -2 ….</summary>
    public static long Unfold(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    /// <summary>Reads eight bytes, little-endian.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadFixed64(out ulong value)
    {
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(_message[Position..], out value))
        {
            return false;
        }

        Position += sizeof(ulong);
        return true;
    }

    /// <summary>Reads a double, bit for bit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadDouble(out double value)
    {
        bool isRead = TryReadFixed64(out ulong bits);
        value = BitConverter.UInt64BitsToDouble(bits);
        return isRead;
    }

    /// <summary>Reads an sfixed64, rounding to the nearest double beyond 2^53.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadInteger(out double value)
    {
        bool isRead = TryReadFixed64(out ulong bits);
        value = (long)bits;
        return isRead;
    }

    /// <summary>Reads a length and that many bytes: a string, a message, or packed numbers.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadBytes(out ReadOnlySpan<byte> bytes)
    {
        if (!TryReadVarint(out ulong length) || length > (ulong)(_message.Length - Position))
        {
            bytes = default;
            return false;
        }

        bytes = _message.Slice(Position, (int)length);
        Position += (int)length;
        return true;
    }

    /// <summary>Skips to a known field boundary.</summary>
    public bool TryMoveTo(int position)
    {
        Position = position;
        return position <= _message.Length;
    }

    /// <summary>Skips a field whose tag has been read.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TrySkip(uint tag)
    {
        int length = LengthOfField(_message, Position, tag);
        Position += length;
        return length > 0;
    }

    // Without its tag; 0 if it is malformed.
    private static int LengthOfField(ReadOnlySpan<byte> message, int position, uint tag)
    {
        var reader = new ProtobufReader(message[position..]);
        bool isRead = (tag & 7) switch
        {
            0 => reader.TryReadVarint(out _),
            1 => reader.TryMoveTo(sizeof(ulong)),
            2 => reader.TryReadBytes(out _),
            5 => reader.TryMoveTo(sizeof(uint)),
            _ => false,
        };
        return isRead ? reader.Position : 0;
    }

    // The length is 0 if it is malformed.
    private static (ulong Value, int Length) ReadLongVarint(ReadOnlySpan<byte> message, int position)
    {
        const int maxLength = 10;
        ReadOnlySpan<byte> rest = message[position..];
        int end = Math.Min(rest.Length, maxLength);
        ulong value = 0;
        for (int i = 0; i < end; i++)
        {
            byte part = rest[i];
            value |= (ulong)(part & 0x7F) << (7 * i);
            if (part < 0x80)
            {
                return (value, i + 1);
            }
        }

        return (value, 0);
    }
}
