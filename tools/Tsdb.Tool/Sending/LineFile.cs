using System.Runtime.CompilerServices;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a line-protocol file in chunks that carry their position, the file's timestamp unit, and the database that a dump names.</summary>
/// <param name="name">The file's name, for messages.</param>
/// <param name="specifiedUnit">The timestamp unit; null to detect it from the first timestamp.</param>
/// <param name="time">The clock, for unit detection.</param>
internal sealed class LineFile(string name, LineProtocolPrecision? specifiedUnit, TimeProvider time)
{
    private long _linesBefore;
    private string? _database;

    /// <summary>The detected unit; null before the first timestamp, or if the unit was given.</summary>
    public LineProtocolPrecision? DetectedUnit { get; private set; }

    /// <summary>Reads the lines. Each chunk belongs to one database.</summary>
    /// <exception cref="InvalidDataException">The compressed file is corrupt or truncated.</exception>
    public async IAsyncEnumerable<TextChunk> ReadAsync(Stream text, int linesPerChunk, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var chunker = new LineChunker(text, linesPerChunk);
        while (await chunker.ReadAsync(cancellationToken) is TextChunk chunk)
        {
            if (DumpComments.FindDatabase(chunk.Text.Span, 0) < 0)
            {
                yield return Describe(chunk);
                continue;
            }

            using (chunk)
            {
                for (int start = 0; start < chunk.Text.Length;)
                {
                    int next = DumpComments.FindDatabase(chunk.Text.Span, start + 1);
                    ReadOnlyMemory<byte> part = next < 0 ? chunk.Text[start..] : chunk.Text[start..next];
                    _database = DumpComments.ReadDatabase(part.Span) ?? _database;
                    yield return Describe(TextChunk.Copy(part.Span, part.Span.Count((byte)'\n'), 0));
                    start += part.Length;
                }
            }
        }
    }

    private TextChunk Describe(TextChunk chunk)
    {
        ReadOnlySpan<byte> text = chunk.Text.Span;
        if (specifiedUnit is null)
        {
            DetectedUnit ??= DetectUnit(text);
        }

        chunk.Origin = new ChunkOrigin(name, _linesBefore, specifiedUnit ?? DetectedUnit ?? LineProtocolPrecision.Nanoseconds, _database);
        _linesBefore += text.Count((byte)'\n');
        return chunk;
    }

    private LineProtocolPrecision? DetectUnit(ReadOnlySpan<byte> text)
    {
        if (_linesBefore == 0 && DumpComments.HasDumpHeader(text))
        {
            return LineProtocolPrecision.Nanoseconds;
        }

        return FirstTimestamp.TryFind(text, out long timestamp)
            ? LineProtocolPrecisions.Detect(timestamp, Timestamps.FromDateTimeOffset(time.GetUtcNow()))
            : null;
    }
}
