namespace Tsdb.Ingest.Importing.Lines;

/// <summary>Reads UTF-8 text and replaces each CR or CRLF with LF. Not thread-safe.</summary>
/// <param name="text">The text; owned by this stream.</param>
internal sealed class CarriageReturnStream(Stream text) : Stream
{
    private bool _followsCarriageReturn;

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override bool CanWrite => false;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Returns true if a CR alone ends a line of the sample. Between double quotes it is data.</summary>
    public static bool IsNeededFor(ReadOnlySpan<byte> sample)
    {
        int quotes = 0;
        while (sample.IndexOf((byte)'\r') is >= 0 and int at && at + 1 < sample.Length)
        {
            if (sample[at + 1] is not ((byte)'\n' or (byte)'\r') && (quotes + sample[..at].Count((byte)'"')) % 2 == 0)
            {
                return true;
            }

            quotes += sample[..at].Count((byte)'"');
            sample = sample[(at + 1)..];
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
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            text.Dispose();
        }

        base.Dispose(disposing);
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
