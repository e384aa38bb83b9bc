using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Tool.Sending;

/// <summary>Cuts a stream of line protocol into chunks of whole lines.</summary>
/// <param name="stream">The text.</param>
/// <param name="linesPerChunk">Lines per chunk, at least 1.</param>
internal sealed class LineChunker(Stream stream, int linesPerChunk)
{
    /// <summary>Beyond this a chunk ends after its last whole line.</summary>
    private const int MaxChunkBytes = 16 << 20;

    private byte[] _bytes = new byte[256 << 10];
    private int _count;
    private bool _isAtEnd;
    private int _end;   // where the last whole line ends
    private int _lines; // whole lines before it

    /// <summary>The next chunk, or null at the end.</summary>
    /// <exception cref="InvalidDataException">A line exceeds the server's limit.</exception>
    public async ValueTask<TextChunk?> ReadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (TryCut(out TextChunk? chunk))
            {
                return chunk;
            }

            if (_count == _bytes.Length)
            {
                Array.Resize(ref _bytes, _bytes.Length * 2);
            }

            int read = await stream.ReadAsync(_bytes.AsMemory(_count), cancellationToken);
            _isAtEnd = read == 0;
            _count += read;
        }
    }

    private bool TryCut(out TextChunk? chunk)
    {
        ReadOnlySpan<byte> text = _bytes.AsSpan(0, _count);
        while (_lines < linesPerChunk && LineEnd.Find(text[_end..], _isAtEnd) is > 0 and <= MaxChunkBytes and int length)
        {
            _end += length;
            _lines++;
        }

        bool isFull = _lines == linesPerChunk || _count >= MaxChunkBytes + (_end == 0 ? LineEnd.MaxLookaheadBytes : 0);
        if (!isFull && !_isAtEnd)
        {
            chunk = null;
            return false;
        }

        if (_end == 0 && _count > 0)
        {
            throw new InvalidDataException($"the next line is longer than {MaxChunkBytes >> 20} MiB, or has a string without a closing quote");
        }

        chunk = _count == 0 ? null : TextChunk.Copy(text[.._end], _lines, 0);
        text[_end..].CopyTo(_bytes);
        _count -= _end;
        (_end, _lines) = (0, 0);
        return true;
    }
}
