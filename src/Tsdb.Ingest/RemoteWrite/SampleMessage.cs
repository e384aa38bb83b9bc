using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Reads the Sample message, which is the same in both versions except for the start timestamp.</summary>
internal static class SampleMessage
{
    private const uint ValueTag = (1 << 3) | 1;
    private const uint TimestampTag = 2 << 3;
    private const uint StartTag = 3 << 3;

    /// <summary>Reads a sample; false when it is malformed.</summary>
    /// <param name="message">The message.</param>
    /// <param name="timestampMs">Milliseconds since the Unix epoch; 0 if absent.</param>
    /// <param name="value">The value, bit for bit; 0 if absent.</param>
    /// <param name="startMs">The start timestamp; 0 if absent.</param>
    public static bool TryRead(ReadOnlySpan<byte> message, out long timestampMs, out double value, out long startMs)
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
