using System.Buffers.Text;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Tool.Sending;

/// <summary>Finds the first timestamp in line protocol, which determines the unit of the file. Does not validate lines.</summary>
internal static class FirstTimestamp
{
    /// <summary>Reads the integer at the end of the first line that has fields and ends with one.</summary>
    public static bool TryFind(ReadOnlySpan<byte> text, out long timestamp)
    {
        while (LineEnd.Find(text, isFinal: true) is > 0 and int end)
        {
            ReadOnlySpan<byte> line = text[..end].Trim(" \t\r\n"u8);
            text = text[end..];
            int space = line.LastIndexOf((byte)' ');
            bool hasFields = space > 0 && line[0] != '#' && line[..space].Contains((byte)'=');
            if (hasFields && Utf8Parser.TryParse(line[(space + 1)..], out timestamp, out int length) && length == line.Length - space - 1)
            {
                return true;
            }
        }

        timestamp = 0;
        return false;
    }
}
