using System.Buffers;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Unescapes names, keys, tag values and strings. A backslash before any other byte is literal.</summary>
internal static class Escapes
{
    /// <summary>Appends <paramref name="raw"/> without its escapes.</summary>
    /// <param name="raw">Text as written in a line.</param>
    /// <param name="isMeasurement">True for a measurement, where <c>\,</c> and <c>\ </c> are escapes; elsewhere <c>\=</c> is one too.</param>
    /// <param name="destination">Receives the text.</param>
    public static void AppendUnescaped(ReadOnlySpan<byte> raw, bool isMeasurement, IBufferWriter<byte> destination)
    {
        while (true)
        {
            int at = raw.IndexOf((byte)'\\');
            if (at < 0 || at + 1 == raw.Length)
            {
                destination.Write(raw);
                return;
            }

            bool isEscape = raw[at + 1] is (byte)',' or (byte)' ' || (raw[at + 1] == '=' && !isMeasurement);
            destination.Write(raw[..(isEscape ? at : at + 1)]);
            raw = raw[(at + 1)..];
            if (isEscape)
            {
                destination.Write(raw[..1]);
                raw = raw[1..];
            }
        }
    }

    /// <summary>Copies the content of a string without its escapes, <c>\"</c> and <c>\\</c>, and returns the resulting length.</summary>
    /// <param name="raw">The text between the quotes.</param>
    /// <param name="destination">At least as long.</param>
    public static int UnescapeString(ReadOnlySpan<byte> raw, Span<byte> destination)
    {
        int length = 0;
        while (raw.IndexOf((byte)'\\') is >= 0 and int at)
        {
            int kept = raw[at + 1] is (byte)'"' or (byte)'\\' ? at + 1 : at; // a backslash is never last, since it would escape the closing quote
            raw[..at].CopyTo(destination[length..]);
            destination[length + at] = raw[kept];
            length += at + 1;
            raw = raw[(kept + 1)..];
        }

        raw.CopyTo(destination[length..]);
        return length + raw.Length;
    }
}
