using System.Buffers;
using System.Globalization;
using System.Text;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Messages;

/// <summary>Adds tags and timestamps to a message in line protocol. Its fields are checked when they are written.</summary>
internal static class LinePayload
{
    /// <summary>Returns true if the first line that is no comment starts with a series, a field key and what may be a value. <c>a=1 b=2</c> does not.</summary>
    public static bool IsLineProtocol(ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> line = payload is [(byte)'{', ..] ? [] : TakeLine(ref payload); // most messages are JSON, which need not be scanned
        ReadOnlySpan<byte> fields = line[LengthUpTo(line, " "u8)..].TrimStart((byte)' ');
        return line is [not ((byte)'"' or (byte)'{' or (byte)'['), ..] && !line[..LengthUpTo(line, ", "u8)].Contains((byte)'=')
            && fields[LengthUpTo(fields, " ="u8)..] is [(byte)'=', var first, ..] && "\"+-.0123456789tTfF"u8.Contains(first);
    }

    /// <param name="payload">The lines.</param>
    /// <param name="tags">The tags of the topic. Those of a line take precedence.</param>
    /// <param name="precision">The unit of the timestamps; null to detect it for each.</param>
    /// <param name="note">The note of each line.</param>
    /// <param name="output">Receives the lines.</param>
    public static void Write(ReadOnlySpan<byte> payload, List<Label> tags, LineProtocolPrecision? precision, LineNote note, MessageLines output)
    {
        long? assignedNs = null; // as in a request, the lines of one series without a time make one row
        while (TakeLine(ref payload) is [_, ..] line)
        {
            int lastSpace = line.LastIndexOf((byte)' ');
            bool hasTime = Int128.TryParse(line[(lastSpace + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out Int128 stated);
            long time = long.CreateSaturating(stated);
            Int128 timeNs = hasTime
                ? (Int128)time * LineProtocolPrecisions.NsPerUnit(precision ?? LineProtocolPrecisions.Detect(time, output.ReceivedNs))
                : assignedNs ??= output.NextTimeNs();
            line = hasTime ? line[..Math.Max(0, lastSpace)].TrimEnd((byte)' ') : line;
            ReadOnlySpan<byte> series = line[..LengthUpTo(line, " "u8)];
            output.Line.ResetWrittenCount();
            output.Line.Write(series);
            foreach (Label tag in tags)
            {
                if (series.IndexOf(Encoding.UTF8.GetBytes($",{LineSyntax.EscapeName(tag.Name)}=")) < 0)
                {
                    output.WriteTag(tag);
                }
            }

            output.Line.Write(line[series.Length..]);
            if (series.Length == line.Length || timeNs <= long.MinValue || timeNs >= long.MaxValue)
            {
                output.Faults.Add((MessageFault.Invalid, series.Length == line.Length ? "a line has no fields" : $"the timestamp {stated} is out of range"));
            }
            else
            {
                output.EndLine((long)timeNs, note);
            }
        }
    }

    // Comments are left out, because some would choose the database of the lines after them.
    private static ReadOnlySpan<byte> TakeLine(scoped ref ReadOnlySpan<byte> payload)
    {
        while (!payload.IsEmpty)
        {
            int length = LineEnd.Find(payload, isFinal: true);
            ReadOnlySpan<byte> line = payload[..length].Trim(" \t\r\n"u8);
            payload = payload[length..];
            while (ByteOrderMark.IsAt(line, 0))
            {
                line = line[ByteOrderMark.Length..].TrimStart(" \t"u8);
            }

            if (line is [not (byte)'#', ..])
            {
                return line;
            }
        }

        return [];
    }

    private static int LengthUpTo(ReadOnlySpan<byte> text, ReadOnlySpan<byte> ends)
    {
        int at = 0;
        while (at < text.Length && !ends.Contains(text[at]))
        {
            at += text[at] == '\\' ? 2 : 1;
        }

        return Math.Min(at, text.Length);
    }
}
