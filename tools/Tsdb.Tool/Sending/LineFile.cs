using System.Runtime.CompilerServices;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a line-protocol file in chunks that carry their position, the file's timestamp unit, and the database that a dump names.</summary>
/// <remarks>A chunk of a dump starts with the comment that names its retention policy, so that it does not depend on the chunks before it.</remarks>
/// <param name="name">The file's name, for messages.</param>
/// <param name="specifiedUnit">The timestamp unit; null to detect it from the first timestamp.</param>
/// <param name="time">The clock, for unit detection.</param>
internal sealed class LineFile(string name, LineProtocolPrecision? specifiedUnit, TimeProvider time)
{
    private long _linesBefore;
    private string? _database;
    private string? _policy;

    /// <summary>The database that the user has stated, which takes precedence over a dump's comments; null for none.</summary>
    public string? StatedDatabase { get; init; }

    /// <summary>The retention policy that the user has stated; null for none.</summary>
    public string? StatedPolicy { get; init; }

    /// <summary>The rule for equal keys that the user has stated; null for none.</summary>
    public TsdbDuplicates? Duplicates { get; init; }

    /// <summary>The detected unit; null before the first timestamp, or if the unit was given.</summary>
    public LineProtocolPrecision? DetectedUnit { get; private set; }

    /// <summary>Reads the lines. Each chunk belongs to one database and retention policy.</summary>
    /// <exception cref="InvalidDataException">The compressed file is corrupt or truncated.</exception>
    public async IAsyncEnumerable<TextChunk> ReadAsync(Stream text, int linesPerChunk, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var chunker = new LineChunker(text, linesPerChunk);
        while (await chunker.ReadAsync(cancellationToken) is TextChunk chunk)
        {
            if (_policy is null && !DumpComments.MayHaveContext(chunk.Text.Span))
            {
                yield return Describe(chunk, addedLines: 0);
                continue;
            }

            using (chunk)
            {
                for (int start = 0; start < chunk.Text.Length;)
                {
                    yield return TakePart(chunk, start, out int length);
                    start += length;
                }
            }
        }
    }

    // Takes the context comments at an offset, and the lines up to the next one. A line within a string is no comment.
    private TextChunk TakePart(TextChunk chunk, int start, out int length)
    {
        ReadOnlySpan<byte> text = chunk.Text.Span[start..];
        (length, int lineCount) = start == 0 && !DumpComments.MayHaveContext(text) ? (text.Length, chunk.LineCount) : (0, 0);
        string? inherited = _policy;
        for (bool hasOtherLines = false; length < text.Length; lineCount++)
        {
            ReadOnlySpan<byte> line = text.Slice(length, LineEnd.Find(text[length..], isFinal: true));
            if (!DumpComments.IsContext(line))
            {
                hasOtherLines = true;
            }
            else if (hasOtherLines || (length > 0 && ContextComment.TryRead(line, ContextComment.Database) is not null))
            {
                break;
            }
            else
            {
                _database = ContextComment.TryRead(line, ContextComment.Database) ?? _database;
                _policy = ContextComment.TryRead(line, ContextComment.Policy); // a database starts with its default policy
                inherited = null;
            }

            length += line.Length;
        }

        byte[] comment = inherited is null ? [] : DumpComments.PolicyComment(inherited);
        return Describe(TextChunk.Copy(text[..length], lineCount, 0, comment), addedLines: inherited is null ? 0 : 1);
    }

    private TextChunk Describe(TextChunk chunk, int addedLines)
    {
        ReadOnlySpan<byte> text = chunk.Text.Span;
        if (specifiedUnit is null)
        {
            DetectedUnit ??= DetectUnit(text);
        }

        _linesBefore -= addedLines;
        LineProtocolPrecision unit = specifiedUnit ?? DetectedUnit ?? LineProtocolPrecision.Nanoseconds;
        chunk.Origin = new ChunkOrigin(name, _linesBefore, unit, StatedDatabase ?? _database)
        {
            Policy = StatedPolicy,
            Rules = new(RowSource.Lines, Duplicates),
        };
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
