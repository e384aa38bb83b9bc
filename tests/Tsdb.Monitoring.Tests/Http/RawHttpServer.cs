using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Tsdb.Monitoring.Tests.Http;

/// <summary>An HTTP/1.1 server on loopback or a Unix socket, whose answers a test writes byte by byte.</summary>
internal sealed class RawHttpServer : IAsyncDisposable
{
    private readonly Socket _listener;
    private readonly CancellationTokenSource _stop = new();
    private readonly Func<RawRequest, Task> _answer;
    private readonly Task _accepting;

    public RawHttpServer(Func<RawRequest, Task> answer, EndPoint? endpoint = null)
    {
        endpoint ??= new IPEndPoint(IPAddress.Loopback, 0);
        (_answer, _listener) = (answer, new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Unspecified));
        _listener.Bind(endpoint);
        _listener.Listen();
        _accepting = AcceptAsync();
    }

    /// <summary>The TLS settings of new connections; null for plain HTTP.</summary>
    public SslServerAuthenticationOptions? Tls { get; set; }

    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    public string Url => $"{(Tls is null ? "http" : "https")}://127.0.0.1:{Port}";

    public ConcurrentQueue<RawRequest> Requests { get; } = [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ServeAsync(await _listener.AcceptAsync(_stop.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        SslServerAuthenticationOptions? tls = Tls;
        await using Stream stream = tls is null ? new NetworkStream(socket, ownsSocket: true) : new SslStream(new NetworkStream(socket, ownsSocket: true));
        try
        {
            await ((stream as SslStream)?.AuthenticateAsServerAsync(tls!, _stop.Token) ?? Task.CompletedTask);
            for (RawRequest? request = null; request?.IsLast != true;)
            {
                request = await ReadAsync(stream);
                Requests.Enqueue(request);
                await _answer(request);
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or System.Security.Authentication.AuthenticationException)
        {
            // The client has left, or the test is over.
        }
    }

    private async Task<RawRequest> ReadAsync(Stream stream)
    {
        (string head, byte[] next) = ("", new byte[1]);
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await stream.ReadExactlyAsync(next, _stop.Token);
            head += (char)next[0];
        }

        string[] lines = head.TrimEnd('\r', '\n').Split("\r\n");
        var headers = lines.Skip(1).Select(line => line.Split(": ", 2)).ToDictionary(parts => parts[0], parts => parts[1], StringComparer.OrdinalIgnoreCase);
        byte[] body = new byte[int.Parse(headers.GetValueOrDefault("Content-Length", "0"), null)];
        await stream.ReadExactlyAsync(body, _stop.Token);
        return new RawRequest(lines[0].Split(' ')[0], lines[0].Split(' ')[1], headers, System.Text.Encoding.UTF8.GetString(body), stream, _stop.Token);
    }
}

/// <summary>A request to a <see cref="RawHttpServer"/>.</summary>
internal sealed record RawRequest(string Method, string Target, Dictionary<string, string> Headers, string Body, Stream Stream, CancellationToken Stop)
{
    /// <summary>True to close the connection after the answer.</summary>
    public bool IsLast { get; set; }

    public string? this[string header] => Headers.GetValueOrDefault(header);

    public async Task WriteAsync(string text) => await Stream.WriteAsync(System.Text.Encoding.UTF8.GetBytes(text), Stop);

    public Task RespondAsync(string body = "", int status = 200, string header = "Content-Type: application/json") =>
        WriteAsync($"HTTP/1.1 {status} X\r\n{header}\r\nContent-Length: {System.Text.Encoding.UTF8.GetByteCount(body)}\r\n\r\n{body}");
}
