using Tsdb.Import.Lines;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Tool.Sending;

/// <summary>Divides a chunk that is too large for a server or a proxy.</summary>
internal static class ChunkParts
{
    /// <summary>Returns parts of about half its size, which the caller disposes; none if it has only one record.</summary>
    /// <remarks>A chunk is complete in itself, so it is read like a file: each part gets the header or the comments that it needs.</remarks>
    public static async Task<TextChunk[]> OfAsync(TextChunk chunk, CancellationToken cancellationToken)
    {
        using var text = new MemoryStream(chunk.Text.ToArray());
        ChunkOrigin? whole = chunk.Origin;
        IAsyncEnumerable<TextChunk> reading = whole?.Format is { } format
            ? new FormattedFile(whole.File, format, whole.Parameters, new TextSample(chunk.Text.Span, isComplete: true))
                .ReadAsync(text, (chunk.Text.Length / 2) + 1, cancellationToken)
            : new LineFile("", LineProtocolPrecision.Nanoseconds, TimeProvider.System)
                .ReadAsync(text, Math.Max(1, CountLines(chunk.Text.Span) / 2), cancellationToken);
        TextChunk[] parts = await reading.ToArrayAsync(cancellationToken);
        if (Array.Exists(parts, part => part.Text.Length >= chunk.Text.Length))
        {
            Array.ForEach(parts, part => part.Dispose());
            return [];
        }

        Array.ForEach(parts, part => part.Origin = whole?.After((int)part.Origin!.LinesBefore));
        return parts;
    }

    // A string may have line feeds of its own.
    private static int CountLines(ReadOnlySpan<byte> text)
    {
        int count = 0;
        for (; !text.IsEmpty && LineEnd.Find(text, isFinal: true) is > 0 and int length; count++)
        {
            text = text[length..];
        }

        return count;
    }
}
