using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Reads the Sample message, which is the same in both versions except for the start timestamp.</summary>
internal static class SampleMessage
{
    private const uint ValueTag = (1 << 3) | 1;
    private const uint TimestampTag = 2 << 3;
    private const uint StartTag = 3 << 3;
    private const int ValueFieldBytes = 1 + sizeof(double);
    private const int TimestampFieldBytes = 1 + 6;

    /// <summary>Reads a sample; false when it is malformed.</summary>
    /// <param name="message">The message.</param>
    /// <param name="timestampMs">Milliseconds since the Unix epoch; 0 if absent.</param>
    /// <param name="value">The value, bit for bit; 0 if absent.</param>
    /// <param name="startMs">The start timestamp; 0 if absent.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryRead(ReadOnlySpan<byte> message, out long timestampMs, out double value, out long startMs)
    {
        // Senders write the value unless it is 0, and then the timestamp, whose varint has 6 bytes from 1971 to 2109.
        bool hasValue = message.Length == ValueFieldBytes + TimestampFieldBytes && message[0] == ValueTag;
        if ((hasValue || message.Length == TimestampFieldBytes) && TryReadTimestamp(message[^TimestampFieldBytes..], out timestampMs))
        {
            value = hasValue ? BinaryPrimitives.ReadDoubleLittleEndian(message[1..]) : 0;
            startMs = 0;
            return true;
        }

        return TryReadAny(message, out timestampMs, out value, out startMs);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryReadTimestamp(ReadOnlySpan<byte> field, out long timestampMs)
    {
        long bytes = BinaryPrimitives.ReadUInt32LittleEndian(field[1..]) | ((long)BinaryPrimitives.ReadUInt16LittleEndian(field[5..]) << 32);
        long pairs = (bytes & 0x007F_007F_007F) | ((bytes & 0x7F00_7F00_7F00) >> 1); // 14 bits in each 16
        timestampMs = (pairs & 0xFFFF) | ((pairs & 0xFFFF_0000) >> 2) | ((pairs & 0xFFFF_0000_0000) >> 4);
        return field[0] == TimestampTag && (bytes & 0x8080_8080_8080) == 0x0080_8080_8080;
    }

    private static bool TryReadAny(ReadOnlySpan<byte> message, out long timestampMs, out double value, out long startMs)
    {
        var reader = new ProtobufReader(message);
        timestampMs = 0;
        value = 0;
        startMs = 0;
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out uint tag))
            {
                return false;
            }

            bool isRead;
            switch (tag)
            {
                case ValueTag:
                    isRead = reader.TryReadDouble(out value);
                    break;
                case TimestampTag:
                    isRead = reader.TryReadVarint(out ulong timestamp);
                    timestampMs = (long)timestamp;
                    break;
                case StartTag:
                    isRead = reader.TryReadVarint(out ulong start);
                    startMs = (long)start;
                    break;
                default:
                    isRead = reader.TrySkip(tag);
                    break;
            }

            if (!isRead)
            {
                return false;
            }
        }

        return true;
    }
}
