namespace Tsdb.Ingest.LineProtocol;

/// <summary>The UTF-8 byte order mark (BOM) written by many Windows programs. Concatenated files may have one mid-text.</summary>
internal static class ByteOrderMark
{
    public const int Length = 3;

    private static ReadOnlySpan<byte> Utf8 => [0xEF, 0xBB, 0xBF];

    /// <summary>Returns true if a BOM starts at the offset.</summary>
    public static bool IsAt(ReadOnlySpan<byte> text, int at) => text[at..].StartsWith(Utf8);

    /// <summary>The offset of the first BOM, or -1.</summary>
    public static int IndexIn(ReadOnlySpan<byte> text) => text.IndexOf(Utf8);
}
