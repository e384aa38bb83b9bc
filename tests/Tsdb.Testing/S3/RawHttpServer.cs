using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Tsdb.Testing.S3;

/// <summary>Passes each request on a free loopback port to a handler, as an <see cref="HttpExchange"/>. Thread-safe.</summary>
public sealed class RawHttpServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentDictionary<TcpClient, Task> _connections = new();
    private readonly Func<HttpExchange, Task> _handle;
    private readonly Task _loop; // started by the constructor, awaited by Dispose

    /// <summary>Starts the server.</summary>
    public RawHttpServer(Func<HttpExchange, Task> handle)
    {
        _handle = handle;
        _listener.Start();
        Address = new Uri($"http://{_listener.LocalEndpoint}/");
        _loop = Task.Run(RunAsync);
    }

    /// <summary>The server's address.</summary>
    public Uri Address { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        _listener.Stop();
        _loop.Wait();
        foreach (TcpClient connection in _connections.Keys)
        {
            connection.Close();
        }

        Task.WaitAll([.. _connections.Values]);
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                TcpClient connection = await _listener.AcceptTcpClientAsync();
                connection.NoDelay = true; // a response is sent in two writes, and the second must not wait for an ACK
                _connections[connection] = Task.Run(() => ServeAsync(connection));
            }
        }
        catch (Exception closed) when (closed is SocketException or InvalidOperationException)
        {
            // The listener was stopped, during an accept or between two.
        }
    }

    private async Task ServeAsync(TcpClient connection)
    {
        try
        {
            while (await HttpExchange.ReadAsync(connection.GetStream()) is { } exchange)
            {
                await _handle(exchange);
            }
        }
        catch (Exception closed) when (closed is IOException or SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // Either side has closed the connection.
        }
    }
}
