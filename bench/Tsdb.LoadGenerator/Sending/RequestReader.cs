using System.Buffers.Text;

namespace Tsdb.LoadGenerator.Sending;

/// <summary>Reads and discards the requests of a <see cref="SendConnection"/>, for the sink server. Not thread-safe.</summary>
/// <param name="read">Fills a span and returns the byte count; 0 at the end of the stream.</param>
internal sealed class RequestReader(ResponseReader.ReadBytes read)
{
    private readonly byte[] _bytes = new byte[256 << 10];
    private int _count;

    /// <summary>Skips one request. Returns false if the connection was closed.</summary>
    /// <exception cref="FormatException">The headers are too long or do not end with Content-Length, or requests are pipelined.</exception>
    public bool TrySkip()
    {
        int headEnd;
        while ((headEnd = _bytes.AsSpan(0, _count).IndexOf("\r\n\r\n"u8)) < 0)
        {
            int received = _count < _bytes.Length ? read(_bytes.AsSpan(_count)) : throw new FormatException("The request headers are too long.");
            if (received == 0)
            {
                return false;
            }

            _count += received;
        }

        int colon = _bytes.AsSpan(0, headEnd).LastIndexOf(": "u8); // the client always sends Content-Length last
        if (colon < 0 || !Utf8Parser.TryParse(_bytes.AsSpan(colon + 2, headEnd - colon - 2), out long left, out _))
        {
            throw new FormatException("Content-Length must be the last request header.");
        }

        long ahead = _count - (headEnd + 4) - left;
        if (ahead > 0)
        {
            throw new FormatException("Pipelined requests are not supported.");
        }

        for (left = -ahead; left > 0;)
        {
            int received = read(_bytes.AsSpan(0, (int)Math.Min(left, _bytes.Length)));
            if (received == 0)
            {
                return false;
            }

            left -= received;
        }

        _count = 0;
        return true;
    }
}
