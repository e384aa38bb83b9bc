using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Files;

namespace Tsdb.Import.Lines;

/// <summary>Reads UTF-8 text and replaces each CR or CRLF with LF. Not thread-safe.</summary>
/// <param name="text">The text; owned by this stream.</param>
internal sealed class CarriageReturnStream(Stream text) : SequentialStream
{
    private bool _followsCarriageReturn;

    /// <summary>Returns true if a CR alone ends a line of the sample. Between double quotes, or in a tag of line protocol, it is data.</summary>
    public static bool IsNeededFor(ReadOnlySpan<byte> sample)
    {
        int quotes = 0;
        int from = 0;
        while (sample[from..].IndexOf((byte)'\r') is >= 0 and int offset && from + offset + 1 < sample.Length)
        {
            int at = from + offset;
            if (sample[at + 1] is not ((byte)'\n' or (byte)'\r') && (quotes + sample[from..at].Count((byte)'"')) % 2 == 0 && !TrySkipTags(sample, ref at))
            {
                return true;
            }

            quotes += sample[from..at].Count((byte)'"');
            from = at + 1;
        }

        return false;
    }

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            int read = await text.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            int kept = Replace(buffer.Span[..read]);
            if (kept > 0 || read == 0)
            {
                return kept;
            }
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            text.Dispose();
        }

        base.Dispose(disposing);
    }

    // Moves a position within the tags of a line to the space before its fields.
    private static bool TrySkipTags(ReadOnlySpan<byte> text, ref int at)
    {
        int start = text[..at].LastIndexOf((byte)'\n') + 1;
        int end = LineScanner.FindPrefixEnd(text, start);
        bool isInTags = end > at && text[start..at].Contains((byte)',') && text[start..end].Contains((byte)'=') && text[start] != '#'
            && text[end..].StartsWith((byte)' ') && text[LineScanner.FindKeyEnd(text, end + 1)..].StartsWith((byte)'=');
        at = isInTags ? end : at;
        return isInTags;
    }

    private int Replace(Span<byte> bytes)
    {
        int kept = 0;
        foreach (byte one in bytes)
        {
            if (one != '\n' || !_followsCarriageReturn)
            {
                bytes[kept++] = one == '\r' ? (byte)'\n' : one;
            }

            _followsCarriageReturn = one == '\r';
        }

        return kept;
    }
}
