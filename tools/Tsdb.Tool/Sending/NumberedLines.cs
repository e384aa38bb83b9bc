using System.Buffers;
using System.IO.Hashing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;

namespace Tsdb.Tool.Sending;

/// <summary>Numbers the identical lines of one file for <c>keep</c>, since a server sees only one request at a time. Not thread-safe.</summary>
internal sealed class NumberedLines
{
    private readonly EqualRows _equal = new();
    private readonly ArrayBufferWriter<byte> _text = new();

    /// <summary>Returns a chunk with a <see cref="LineNote"/> on each line that an earlier one equals, and disposes the given one if that is another.</summary>
    public TextChunk Number(TextChunk chunk)
    {
        _text.ResetWrittenCount();
        ulong place = XxHash3.HashToUInt64(System.Text.Encoding.UTF8.GetBytes(chunk.Origin!.Database ?? ""));
        for (ReadOnlySpan<byte> rest = chunk.Text.Span; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> whole = rest[..LineEnd.Find(rest, isFinal: true)];
            ReadOnlySpan<byte> line = whole.TrimEnd(" \r\n"u8);
            rest = rest[whole.Length..];
            place = DumpComments.IsContext(line) && ContextComment.TryRead(line, ContextComment.Policy) is not null
                ? XxHash3.HashToUInt64(line, (long)place) // a chunk names its policy once, in its first lines
                : place;
            int ordinal = HasTime(line) ? _equal.Next(XxHash3.HashToUInt64(line, (long)place)) : 0;
            _text.Write(line);
            _text.Advance(ordinal > 0 ? new LineNote(Ordinal: ordinal).Write(_text.GetSpan(LineNote.MaxBytes)) : 0);
            _text.Write(whole[line.Length..]);
        }

        if (_text.WrittenCount == chunk.Text.Length)
        {
            return chunk;
        }

        using (chunk)
        {
            var numbered = TextChunk.Copy(_text.WrittenSpan, chunk.LineCount, chunk.SampleCount);
            numbered.Origin = chunk.Origin with { IsNumbered = true };
            return numbered;
        }
    }

    // A set of fields never ends with a space and digits.
    private static bool HasTime(ReadOnlySpan<byte> line) => line is [not (byte)'#', ..] && line.TrimEnd("-0123456789"u8).EndsWith(" "u8);
}
