namespace Tsdb.Ingest.LineProtocol;

/// <summary>Skips spaces, tabs, empty lines and comments between points.</summary>
internal static class BlankText
{
    /// <summary>
    /// Reads up to and including one line end, or up to the start of a point.
    /// </summary>
    /// <param name="text">The text, at the start of a line.</param>
    /// <param name="isFinal">True when no text follows.</param>
    /// <param name="at">Where the point starts, or the blank line ends.</param>
    /// <returns><see cref="LineStatus.Point"/> when a point starts at <paramref name="at"/>.</returns>
    public static LineStatus Skip(ReadOnlySpan<byte> text, bool isFinal, out int at)
    {
        at = text.IndexOfAnyExcept((byte)' ', (byte)'\t');
        if (at < 0)
        {
            at = text.Length;
            return isFinal ? LineStatus.Blank : LineStatus.Incomplete;
        }

        switch (text[at])
        {
            case (byte)'#':
                // A comment may be in any encoding, so it is not validated; only a line feed ends it.
                int length = text[at..].IndexOf((byte)'\n');
                at = length < 0 ? text.Length : at + length;
                return TakeLineEnd(text, isFinal, ref at) ?? LineStatus.Blank;
            case (byte)'\n' or (byte)'\r':
                return TakeLineEnd(text, isFinal, ref at) ?? LineStatus.Point; // a lone CR is parsed as a measurement and rejected
            default:
                return LineStatus.Point;
        }
    }

    /// <summary>
    /// Consumes a line ending at <paramref name="at"/>: LF, CRLF, or the end of the text with an optional CR. Otherwise returns null and leaves
    /// <paramref name="at"/> unchanged.
    /// </summary>
    public static LineStatus? TakeLineEnd(ReadOnlySpan<byte> text, bool isFinal, ref int at)
    {
        int end = at;
        if ((uint)end < (uint)text.Length && text[end] == '\r')
        {
            end++;
        }

        if ((uint)end >= (uint)text.Length)
        {
            at = end;
            return isFinal ? LineStatus.Blank : LineStatus.Incomplete;
        }

        if (text[end] != '\n')
        {
            return null;
        }

        at = end + 1;
        return LineStatus.Blank;
    }
}
