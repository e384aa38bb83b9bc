using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Tsdb.Testing.S3;

/// <summary>One raw HTTP/1.1 request and its response. Unlike a real server, it can drop the connection at any point.</summary>
public sealed class HttpExchange
{
    private readonly NetworkStream _stream;

    private HttpExchange(NetworkStream stream, string method, string target, Dictionary<string, string> headers)
    {
        _stream = stream;
        Method = method;
        Target = target;
        Headers = headers;
    }

    /// <summary>The HTTP method, such as GET.</summary>
    public string Method { get; }

    /// <summary>The path and query, not decoded; also of a request to a proxy.</summary>
    public string Target { get; }

    /// <summary>The headers, with case-insensitive names.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; }

    /// <summary>The complete request body.</summary>
    public byte[] Body { get; private set; } = [];

    /// <summary>How long the response's body follows its headers. If infinite, half of it is sent, and the connection stays open.</summary>
    public TimeSpan BodyDelay { get; set; }

    /// <summary>Reads the next request; null when the client has closed the connection.</summary>
    public static async Task<HttpExchange?> ReadAsync(NetworkStream stream)
    {
        if (await ReadLineAsync(stream) is not { Length: > 0 } first)
        {
            return null;
        }

        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        while (await ReadLineAsync(stream) is { Length: > 0 } line)
        {
            string[] header = line.Split(':', 2);
            headers[header[0]] = header[1].Trim();
        }

        string[] request = first.Split(' ');
        var exchange = new HttpExchange(stream, request[0], request[1][0] == '/' ? request[1] : new Uri(request[1]).PathAndQuery, headers);
        if (headers.ContainsKey("Expect"))
        {
            await stream.WriteAsync("HTTP/1.1 100 Continue\r\n\r\n"u8.ToArray());
        }

        exchange.Body = new byte[int.Parse(headers.GetValueOrDefault("Content-Length", "0"), CultureInfo.InvariantCulture)];
        await stream.ReadExactlyAsync(exchange.Body);
        return exchange;
    }

    /// <summary>Sends the response, or half of its body and then closes the connection.</summary>
    public async Task RespondAsync(HttpStatusCode status, byte[] body, bool isAborted = false, string? header = null)
    {
        header = header is null ? "" : $"{header}\r\n";
        string length = status == HttpStatusCode.NoContent ? "" : $"Content-Length: {body.Length}\r\n";
        await _stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {(int)status} {status}\r\n{header}{length}\r\n"));
        bool stalls = BodyDelay == Timeout.InfiniteTimeSpan;
        await Task.Delay(stalls || body.Length == 0 ? TimeSpan.Zero : BodyDelay);
        await _stream.WriteAsync(body.AsMemory(0, isAborted || stalls ? body.Length / 2 : body.Length));
        if (isAborted)
        {
            Abort();
        }
    }

    /// <summary>Closes the connection without a response.</summary>
    public void Abort() => _stream.Socket.Close();

    private static async Task<string?> ReadLineAsync(NetworkStream stream)
    {
        var line = new StringBuilder();
        byte[] next = new byte[1];
        while (await stream.ReadAsync(next) == 1)
        {
            if (next[0] == '\n')
            {
                return line.ToString().TrimEnd('\r');
            }

            line.Append((char)next[0]);
        }

        return null;
    }
}
