using System.Collections.Concurrent;
using System.Net;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>Serves metrics at every path of a loopback port, and accepts alerts as an Alertmanager would. Records both.</summary>
internal sealed class MockTargets : IDisposable
{
    private readonly HttpListener _listener = new();

    public MockTargets()
    {
        _listener.Prefixes.Add($"http://{Address}/");
        _listener.Start();
        _ = ServeAsync();
    }

    public string Address { get; } = $"127.0.0.1:{PeerProcess.FreePort()}";

    /// <summary>The exposition; null to respond with 503.</summary>
    public string? Body { get; set; } = "mock 1\n";

    /// <summary>The tenant whose notifications get 503.</summary>
    public string? FailingTenant { get; init; }

    public int FailedRequests { get; private set; }

    public ConcurrentQueue<(string Path, DateTimeOffset At)> Scrapes { get; } = [];

    /// <summary>The bodies of the notifications.</summary>
    public ConcurrentQueue<(string Json, DateTimeOffset At)> Notifications { get; } = [];

    public void Dispose() => _listener.Close();

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            await RespondAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // a client may be killed in mid-request
        }
    }

    private async Task RespondAsync()
    {
        HttpListenerContext context = await _listener.GetContextAsync();
        using HttpListenerResponse response = context.Response;
        if (FailingTenant is not null && context.Request.Headers["X-Scope-OrgID"] == FailingTenant)
        {
            (response.StatusCode, FailedRequests) = (503, FailedRequests + 1);
            return;
        }

        if (context.Request.HttpMethod == "POST")
        {
            using var reader = new StreamReader(context.Request.InputStream);
            Notifications.Enqueue((await reader.ReadToEndAsync(), TimeProvider.System.GetUtcNow()));
            return;
        }

        Scrapes.Enqueue((context.Request.Url!.AbsolutePath, TimeProvider.System.GetUtcNow()));
        string? body = Body;
        (response.StatusCode, response.ContentType) = (body is null ? 503 : 200, "text/plain; version=0.0.4");
        await response.OutputStream.WriteAsync(System.Text.Encoding.UTF8.GetBytes(body ?? ""));
    }
}
