using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Tsdb.Ingest.Protobuf;
using Tsdb.Model.Text;

namespace Tsdb.Ingest.Otlp;

/// <summary>Formats an AnyValue attribute as a label value: strings unchanged, lists and maps as JSON.</summary>
/// <remarks>Fields (the last one wins): 1 text, 2 boolean, 3 integer, 4 double, 5 list (1 values), 6 map (1 key and value), 7 bytes.</remarks>
internal static class AttributeValue
{
    private const int MaxNesting = 32;

    private const uint Varint = 0;
    private const uint Fixed64 = 1;
    private const uint LengthDelimited = 2;

    private const uint TextTag = (1 << 3) | LengthDelimited;
    private const uint BooleanTag = (2 << 3) | Varint;
    private const uint IntegerTag = (3 << 3) | Varint;
    private const uint DoubleTag = (4 << 3) | Fixed64;
    private const uint ListTag = (5 << 3) | LengthDelimited;
    private const uint MapTag = (6 << 3) | LengthDelimited;
    private const uint BytesTag = (7 << 3) | LengthDelimited;
    private const uint ItemTag = (1 << 3) | LengthDelimited;

    /// <summary>Writes a value. Returns false if it is malformed or nested more than 32 levels deep.</summary>
    public static bool TryWrite(ReadOnlySpan<byte> message, IBufferWriter<byte> output)
    {
        if (!TryRead(message, out uint tag, out ulong number, out ReadOnlySpan<byte> bytes))
        {
            return false;
        }

        switch (tag)
        {
            case 0:
                return true;
            case TextTag:
                output.Write(bytes);
                return true;
            case BytesTag:
                WriteBase64(bytes, output);
                return true;
            default:
                return TryWriteJson(tag, number, bytes, output, MaxNesting);
        }
    }

    /// <summary>Reads the message KeyValue: 1 key, 2 value; false when it is malformed.</summary>
    public static bool TryReadPair(ReadOnlySpan<byte> message, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        const uint valueTag = (2 << 3) | LengthDelimited;
        key = default;
        value = default;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                ItemTag => reader.TryReadBytes(out key),
                valueTag => reader.TryReadBytes(out value),
                _ => reader.TrySkip(tag),
            };
        }

        return isRead;
    }

    private static bool TryRead(ReadOnlySpan<byte> message, out uint last, out ulong number, out ReadOnlySpan<byte> bytes)
    {
        last = 0;
        number = 0;
        bytes = default;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag);
            switch (tag)
            {
                case BooleanTag or IntegerTag:
                    isRead = isRead && reader.TryReadVarint(out number);
                    break;
                case DoubleTag:
                    isRead = isRead && reader.TryReadFixed64(out number);
                    break;
                case TextTag or ListTag or MapTag or BytesTag:
                    isRead = isRead && reader.TryReadBytes(out bytes);
                    break;
                default:
                    isRead = isRead && reader.TrySkip(tag);
                    continue;
            }

            last = tag;
        }

        return isRead;
    }

    private static bool TryWriteJson(uint tag, ulong number, ReadOnlySpan<byte> bytes, IBufferWriter<byte> output, int nesting)
    {
        switch (tag)
        {
            case TextTag:
                JsonString.Write(bytes, output);
                return true;
            case BooleanTag:
                output.Write(number != 0 ? "true"u8 : "false"u8);
                return true;
            case IntegerTag:
                output.Write(Encoding.UTF8.GetBytes(((long)number).ToString(null, null)));
                return true;
            case DoubleTag:
                output.Write(Encoding.UTF8.GetBytes(DoubleText.Compact(BitConverter.UInt64BitsToDouble(number))));
                return true;
            case BytesTag:
                output.Write("\""u8);
                WriteBase64(bytes, output);
                output.Write("\""u8);
                return true;
            case ListTag:
                return nesting > 0 && TryWriteList(bytes, output, nesting - 1);
            case MapTag:
                return nesting > 0 && TryWriteMap(bytes, output, nesting - 1);
            default:
                output.Write("null"u8);
                return true;
        }
    }

    private static bool TryWriteItem(ReadOnlySpan<byte> message, IBufferWriter<byte> output, int nesting) =>
        TryRead(message, out uint tag, out ulong number, out ReadOnlySpan<byte> bytes) && TryWriteJson(tag, number, bytes, output, nesting);

    private static bool TryWriteList(ReadOnlySpan<byte> list, IBufferWriter<byte> output, int nesting)
    {
        ReadOnlySpan<byte> separator = "["u8;
        var reader = new ProtobufReader(list);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out uint tag) || (tag != ItemTag && !reader.TrySkip(tag)))
            {
                return false;
            }

            if (tag == ItemTag)
            {
                output.Write(separator);
                separator = ","u8;
                if (!reader.TryReadBytes(out ReadOnlySpan<byte> item) || !TryWriteItem(item, output, nesting))
                {
                    return false;
                }
            }
        }

        output.Write(separator[0] == '[' ? "[]"u8 : "]"u8);
        return true;
    }

    // Sorted by key; for duplicate keys, the last one wins.
    private static bool TryWriteMap(ReadOnlySpan<byte> map, IBufferWriter<byte> output, int nesting)
    {
        var members = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        var reader = new ProtobufReader(map);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out uint tag) || (tag != ItemTag && !reader.TrySkip(tag)))
            {
                return false;
            }

            if (tag == ItemTag)
            {
                var text = new ArrayBufferWriter<byte>();
                if (!reader.TryReadBytes(out ReadOnlySpan<byte> item) || !TryReadPair(item, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
                    || !TryWriteItem(value, text, nesting))
                {
                    return false;
                }

                members[Encoding.UTF8.GetString(key)] = text.WrittenSpan.ToArray();
            }
        }

        ReadOnlySpan<byte> separator = "{"u8;
        foreach ((string key, byte[] value) in members)
        {
            output.Write(separator);
            separator = ","u8;
            JsonString.Write(Encoding.UTF8.GetBytes(key), output);
            output.Write(":"u8);
            output.Write(value);
        }

        output.Write(members.Count == 0 ? "{}"u8 : "}"u8);
        return true;
    }

    private static void WriteBase64(ReadOnlySpan<byte> bytes, IBufferWriter<byte> output)
    {
        Base64.EncodeToUtf8(bytes, output.GetSpan(Base64.GetMaxEncodedToUtf8Length(bytes.Length)), out _, out int written);
        output.Advance(written);
    }
}
