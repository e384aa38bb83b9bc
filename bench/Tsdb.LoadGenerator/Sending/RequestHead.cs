using System.Globalization;
using System.Text;

namespace Tsdb.LoadGenerator.Sending;

/// <summary>The request line and headers, prebuilt except for the content length.</summary>
internal sealed class RequestHead
{
    private const int MaxLengthBytes = 16;

    private readonly byte[] _start;

    /// <summary>Builds the constant part.</summary>
    /// <param name="uri">The target URL, including the query string.</param>
    /// <param name="headers">Additional headers, each <c>Name: value</c>.</param>
    public RequestHead(Uri uri, IEnumerable<string> headers)
    {
        string lines = string.Concat(headers.Select(header => $"{header}\r\n"));
        _start = Encoding.ASCII.GetBytes($"POST {uri.PathAndQuery} HTTP/1.1\r\nHost: {uri.Authority}\r\n{lines}Content-Length: ");
    }

    /// <summary>The maximum number of bytes that <see cref="Write"/> writes.</summary>
    public int MaxBytes => _start.Length + MaxLengthBytes;

    /// <summary>Writes the request line and headers.</summary>
    /// <returns>The number of bytes written.</returns>
    public int Write(int bodyBytes, Span<byte> destination)
    {
        _start.CopyTo(destination);
        bodyBytes.TryFormat(destination[_start.Length..], out int digits, default, CultureInfo.InvariantCulture);
        "\r\n\r\n"u8.CopyTo(destination[(_start.Length + digits)..]);
        return _start.Length + digits + 4;
    }
}
