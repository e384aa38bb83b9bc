namespace Tsdb.Ingest.LineProtocol;

/// <summary>Detects bodies that are not line protocol, so that the client gets the root cause instead of an error for every line.</summary>
internal static class WrongFormatDetector
{
    private const int MinTimestampDigits = 6;

    /// <summary>Identifies the body's format from its rejected first line. Returns <see cref="LineFault.None"/> if it may be line protocol.</summary>
    /// <param name="text">The text, starting at the line.</param>
    /// <param name="fault">Why the line was rejected.</param>
    /// <param name="faultAt">Where the fault is.</param>
    public static LineFault Recognize(ReadOnlySpan<byte> text, LineFault fault, int faultAt)
    {
        if (fault is LineFault.MissingLineFeeds or LineFault.CarriageReturns)
        {
            return fault;
        }

        int end = text.IndexOf((byte)'\n');
        ReadOnlySpan<byte> line = end < 0 ? text : text[..end];
        if (line.StartsWith<byte>([0x1F, 0x8B]))
        {
            return LineFault.Gzip;
        }

        if (line.StartsWith<byte>([0xFF, 0xFE]))
        {
            return LineFault.Utf16LittleEndian;
        }

        if (line.StartsWith<byte>([0xFE, 0xFF]))
        {
            return LineFault.Utf16BigEndian;
        }

        if (line.Length >= 4 && ((line[0] == 0 && line[2] == 0) || (line[1] == 0 && line[3] == 0)))
        {
            return LineFault.Utf16; // no BOM: the byte order is ambiguous after a line feed
        }

        if (HasCarriageReturnLines(line))
        {
            return LineFault.CarriageReturns;
        }

        line = line.TrimStart(" \t"u8);
        if (line.StartsWith("{"u8) || line.StartsWith("["u8))
        {
            return LineFault.Json;
        }

        if (!line.Contains((byte)'='))
        {
            return line.ContainsAny((byte)',', (byte)';', (byte)'\t') ? LineFault.Csv : LineFault.None;
        }

        return end < 0 && HasJoinedLines(text, fault, faultAt) ? LineFault.MissingLineFeeds : LineFault.None;
    }

    /// <summary>Returns true if a comment that spans the whole body appears to contain data lines.</summary>
    public static bool HidesLines(ReadOnlySpan<byte> comment)
    {
        int space = comment.IndexOf((byte)' ');
        return space >= 0 && comment[(space + 1)..].TrimStart((byte)' ').IndexOf((byte)'=') > 0;
    }

    /// <summary>Returns true if what looks like a point follows a carriage return within one line, as in a file with CR line endings.</summary>
    public static bool HasCarriageReturnLines(ReadOnlySpan<byte> line) => line.IndexOf((byte)'\r') is >= 0 and int at && HidesLines(line[at..]);

    // Detects a timestamp (or, without timestamps, a value) that runs into the next line's measurement.
    private static bool HasJoinedLines(ReadOnlySpan<byte> text, LineFault fault, int faultAt)
    {
        if (fault is LineFault.BadFloat or LineFault.BadInteger or LineFault.BadUnsigned or LineFault.BadBoolean or LineFault.JunkAfterField)
        {
            ReadOnlySpan<byte> rest = text[faultAt..];
            int space = rest.IndexOf((byte)' ');
            return space >= 0 && rest[space..].Contains((byte)'=');
        }

        bool followsFields = false;
        foreach (Range range in text.Split((byte)' '))
        {
            ReadOnlySpan<byte> word = text[range];
            int digits = word.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
            if (followsFields && digits >= MinTimestampDigits)
            {
                return true;
            }

            followsFields = word.Contains((byte)'=');
        }

        return false;
    }
}
