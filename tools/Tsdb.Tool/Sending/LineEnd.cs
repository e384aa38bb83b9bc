namespace Tsdb.Tool.Sending;

/// <summary>
/// Finds where lines of line protocol end: at a line feed that is in no string. Quotes begin a string only where a field's value begins; in tags and
/// comments they are text.
/// </summary>
internal static class LineEnd
{
    /// <summary>Twice the server's default line limit. A longer string is treated as unterminated, and its line ends at the first line feed.</summary>
    private const int MaxStringBytes = 2 << 20;

    /// <summary>Returns the offset after the line feed that ends a line; -1 if more input is needed.</summary>
    /// <param name="text">The text so far.</param>
    /// <param name="start">Where the line begins.</param>
    public static int Find(ReadOnlySpan<byte> text, int start)
    {
        int length = text[start..].IndexOf((byte)'\n');
        if (length < 0)
        {
            return -1;
        }

        int feed = start + length;
        int at = FindFields(text[..feed], start);
        while (FindString(text[..feed], at) is >= 0 and int quote)
        {
            int close = FindClose(text, quote);
            if (close < 0)
            {
                return text.Length - quote > MaxStringBytes ? feed + 1 : -1;
            }

            at = close + 1;
            if (at > feed)
            {
                length = text[at..].IndexOf((byte)'\n');
                if (length < 0)
                {
                    return -1;
                }

                feed = at + length;
            }
        }

        return feed + 1;
    }

    // The first space without a backslash ends measurement and tags. Most lines have no quote; their fields need not be found.
    private static int FindFields(ReadOnlySpan<byte> line, int start)
    {
        if (!line[start..].Contains((byte)'"') || line[start..].TrimStart(" \t"u8).StartsWith("#"u8))
        {
            return line.Length;
        }

        int at = start + line[start..].IndexOfAnyExcept((byte)' ', (byte)'\t');
        while (line[at..].IndexOfAny((byte)' ', (byte)'\\') is >= 0 and int length)
        {
            at += length;
            if (line[at] == ' ')
            {
                return at;
            }

            at += line[at..].StartsWith("\\ "u8) ? 2 : 1; // a backslash does not escape another one
        }

        return line.Length;
    }

    private static int FindString(ReadOnlySpan<byte> line, int at)
    {
        int length = at < line.Length ? line[at..].IndexOf("=\""u8) : -1;
        return length < 0 ? -1 : at + length + 1;
    }

    private static int FindClose(ReadOnlySpan<byte> text, int quote)
    {
        int at = quote + 1;
        while (at < text.Length && text[at..].IndexOfAny((byte)'"', (byte)'\\') is >= 0 and int length)
        {
            at += length;
            if (text[at] == '"')
            {
                return at;
            }

            at += 2;
        }

        return -1;
    }
}
