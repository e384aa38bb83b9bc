namespace Tsdb.Ingest.LineProtocol;

/// <summary>What <see cref="LineReader.Read"/> found.</summary>
internal enum LineStatus : byte
{
    /// <summary>A whole point.</summary>
    Point,

    /// <summary>A complete point, terminated by the BOM of a concatenated file instead of a line feed.</summary>
    PointBeforeMark,

    /// <summary>An empty line or a comment.</summary>
    Blank,

    /// <summary>An invalid line.</summary>
    Refused,

    /// <summary>The text ends before the line does, and more text may follow.</summary>
    Incomplete,
}
