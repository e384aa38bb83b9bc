using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Net;
using Tsdb.Testing.Processes;

namespace Tsdb.Monitoring.Tests.Sending;

/// <summary>A loopback HTTP server that records what is posted to it.</summary>
internal sealed class MockReceiver : IAsyncDisposable
{
    private readonly HttpListener _listener = new();
    private readonly Task _loop;

    public MockReceiver()
    {
        _listener.Prefixes.Add($"http://{Address}/");
        _listener.Start();
        _loop = Task.Run(ServeAsync);
    }

    public string Address { get; } = $"127.0.0.1:{PeerProcess.FreePort()}";

    /// <summary>The status of the next responses.</summary>
    public int Status { get; set; } = 200;

    /// <summary>The tenant whose requests get no response.</summary>
    public string? HangingTenant { get; init; }

    public ConcurrentQueue<Request> Requests { get; } = [];

    public IEnumerable<Request> Accepted => Requests.Where(request => request.Status == 200);

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            HttpListenerContext context = await _listener.GetContextAsync();
            await RespondAsync(context).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the client may give up
        }
    }

    private async Task RespondAsync(HttpListenerContext context)
    {
        if (HangingTenant is not null && context.Request.Headers["X-Scope-OrgID"] == HangingTenant)
        {
            return;
        }

        using var body = new MemoryStream();
        await context.Request.InputStream.CopyToAsync(body);
        context.Response.StatusCode = Status;
        Requests.Enqueue(new Request(context.Request.RawUrl!, context.Request.Headers, body.ToArray(), context.Response.StatusCode));
        context.Response.Close();
    }

    public sealed record Request(string Path, NameValueCollection Headers, byte[] Body, int Status);
}
