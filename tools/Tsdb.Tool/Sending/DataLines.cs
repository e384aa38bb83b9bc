using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Tool.Sending;

/// <summary>Counts the lines of a file that a chunk has, without comments and blank lines.</summary>
internal static class DataLines
{
    public static int In(TextChunk chunk) => chunk.Origin switch
    {
        { SourceLines: { } rows } => rows.Count,
        null or { FirstRows: not null } => chunk.LineCount,
        { Format: ImportFormat.Csv } => Math.Max(0, chunk.LineCount - Count(chunk.Text.Span, isLineProtocol: false, IsBlank)), // a row may start with #
        { Format: var format } => Count(chunk.Text.Span, isLineProtocol: format is null, HasData),
    };

    private static int Count(ReadOnlySpan<byte> text, bool isLineProtocol, Func<ReadOnlySpan<byte>, bool> counts)
    {
        int count = 0;
        while (!text.IsEmpty)
        {
            int length = isLineProtocol ? LineEnd.Find(text, isFinal: true) : text.IndexOf((byte)'\n') + 1; // a string field may have line feeds
            length = length > 0 ? length : text.Length;
            count += counts(text[..length].TrimStart(" \t\r\n"u8)) ? 1 : 0;
            text = text[length..];
        }

        return count;
    }

    private static bool IsBlank(ReadOnlySpan<byte> line) => line.IsEmpty;

    // An export has the samples that line protocol cannot express in comments.
    private static bool HasData(ReadOnlySpan<byte> line) => line is [not (byte)'#', ..] || line.StartsWith(ContextComment.Samples);
}
