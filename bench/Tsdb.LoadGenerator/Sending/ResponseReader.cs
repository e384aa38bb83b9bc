using System.Buffers;
using System.Buffers.Text;
using System.Net.Sockets;
using System.Text;

namespace Tsdb.LoadGenerator.Sending;

/// <summary>A minimal HTTP/1.1 response parser for one persistent connection. Not thread-safe.</summary>
/// <param name="read">Fills a span and returns the byte count; 0 at the end of the stream.</param>
internal sealed class ResponseReader(ResponseReader.ReadBytes read)
{
    private const int MaxHeaderBytes = 64 << 10;

    private readonly byte[] _bytes = new byte[MaxHeaderBytes];
    private int _count;

    /// <summary>Reads bytes, as <see cref="Socket.Receive(Span{byte})"/> does.</summary>
    internal delegate int ReadBytes(Span<byte> destination);

    /// <summary>The start of the last response body, for diagnostics.</summary>
    public string BodyStart { get; private set; } = "";

    /// <summary>If set, receives the complete body of each response.</summary>
    public IBufferWriter<byte>? Body { get; init; }

    /// <summary>Reads one response.</summary>
    /// <returns>The status code.</returns>
    /// <exception cref="IOException">The connection was closed.</exception>
    /// <exception cref="FormatException">The response is malformed or unsupported.</exception>
    public int ReadStatus()
    {
        int headEnd;
        while ((headEnd = _bytes.AsSpan(0, _count).IndexOf("\r\n\r\n"u8)) < 0)
        {
            Fill();
        }

        ReadOnlySpan<byte> head = _bytes.AsSpan(0, headEnd + 2);
        if (!head.StartsWith("HTTP/1."u8) || head.Length < 12 || !Utf8Parser.TryParse(head.Slice(9, 3), out int status, out _))
        {
            throw new FormatException("The response is not HTTP/1.x.");
        }

        bool isChunked = TryFindHeader(head, "\r\ntransfer-encoding:"u8, out _);
        bool hasLength = TryFindHeader(head, "\r\ncontent-length:"u8, out ReadOnlySpan<byte> text);
        long bodyBytes = hasLength && Utf8Parser.TryParse(text, out long length, out _) ? length : 0;
        Drop(headEnd + 4);
        BodyStart = "";
        if (status is 204 or 304)
        {
            return status;
        }

        if (isChunked)
        {
            ReadChunks();
        }
        else
        {
            ReadBody(bodyBytes);
        }

        return status;
    }

    private static bool TryFindHeader(ReadOnlySpan<byte> head, ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        for (int at = 0; at + name.Length <= head.Length; at++)
        {
            if (Ascii.EqualsIgnoreCase(head.Slice(at, name.Length), name))
            {
                value = head[(at + name.Length)..].TrimStart((byte)' ');
                return true;
            }
        }

        value = default;
        return false;
    }

    private void ReadChunks()
    {
        while (true)
        {
            int lineEnd;
            while ((lineEnd = _bytes.AsSpan(0, _count).IndexOf("\r\n"u8)) < 0)
            {
                Fill();
            }

            if (!Utf8Parser.TryParse(_bytes.AsSpan(0, lineEnd), out long chunkBytes, out _, 'x'))
            {
                throw new FormatException("Invalid chunk size in the response.");
            }

            Drop(lineEnd + 2);
            ReadBody(chunkBytes);
            SkipLineFeed(); // CRLF follows every chunk, including the empty final one
            if (chunkBytes == 0)
            {
                return;
            }
        }
    }

    private void SkipLineFeed()
    {
        while (_count < 2)
        {
            Fill();
        }

        Drop(2);
    }

    private void ReadBody(long bodyBytes)
    {
        while (bodyBytes > 0)
        {
            if (_count == 0)
            {
                Fill();
            }

            int part = (int)Math.Min(bodyBytes, _count);
            if (BodyStart.Length == 0)
            {
                BodyStart = Encoding.UTF8.GetString(_bytes, 0, Math.Min(part, 300));
            }

            Body?.Write(_bytes.AsSpan(0, part));
            Drop(part);
            bodyBytes -= part;
        }
    }

    private void Fill()
    {
        if (_count == _bytes.Length)
        {
            throw new FormatException($"The response headers exceed {MaxHeaderBytes} bytes.");
        }

        int received = read(_bytes.AsSpan(_count));
        _count += received > 0 ? received : throw new IOException("The server closed the connection.");
    }

    private void Drop(int length)
    {
        _bytes.AsSpan(length, _count - length).CopyTo(_bytes);
        _count -= length;
    }
}
