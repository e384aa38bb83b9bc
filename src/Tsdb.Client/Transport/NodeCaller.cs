using System.Net;
using System.Net.Http.Headers;

namespace Tsdb.Client.Transport;

/// <summary>Sends one request to one node, and abandons it if the node hangs. Thread-safe.</summary>
/// <remarks>A timeout cannot tell a slow query from a frozen node, so the node's liveness is probed while a request is pending.</remarks>
internal sealed class NodeCaller : IDisposable
{
    private static readonly TimeSpan MaxWriteTime = TimeSpan.FromSeconds(30); // a cluster fails a write after 9 s

    private readonly TsdbClientOptions _options;
    private readonly HttpClient _http;

    public NodeCaller(TsdbClientOptions options)
    {
        _options = options;
        HttpMessageHandler handler = options.Handler ?? new SocketsHttpHandler
        {
            AllowAutoRedirect = false, // a redirect would turn a write into a GET request, and drop the token
            AutomaticDecompression = DecompressionMethods.GZip,
            PooledConnectionLifetime = TimeSpan.FromMinutes(2), // follows DNS changes
        };
        _http = new HttpClient(handler, disposeHandler: options.Handler is null) { Timeout = Timeout.InfiniteTimeSpan };
        _http.DefaultRequestHeaders.UserAgent.Add(new ProductInfoHeaderValue("Tsdb.Client", typeof(NodeCaller).Assembly.GetName().Version?.ToString(3)));
        if (!string.IsNullOrEmpty(options.Token))
        {
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", options.Token);
        }

        if (!string.IsNullOrEmpty(options.Tenant))
        {
            _http.DefaultRequestHeaders.Add("X-Tsdb-Tenant", options.Tenant);
        }
    }

    /// <summary>Returns the response, with its body buffered unless the request streams it.</summary>
    /// <exception cref="HttpRequestException">The connection failed, the node hangs, or the request timed out.</exception>
    public async Task<HttpResponseMessage> SendAsync(Uri endpoint, ApiRequest request, CancellationToken cancellationToken)
    {
        TimeSpan limit = request.IsWrite && MaxWriteTime < _options.RequestTimeout ? MaxWriteTime : _options.RequestTimeout;
        bool isRead = !request.IsWrite && !request.HasNoResult;
        using HttpRequestMessage message = (isRead && _options.AllowPartialResults ? request.AllowingPartial() : request).ToMessage(endpoint);
        return await WatchAsync(endpoint, limit, ReceiveAsync, cancellationToken).ConfigureAwait(false);

        async Task<HttpResponseMessage> ReceiveAsync(CancellationToken stop)
        {
            HttpResponseMessage response = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, stop).ConfigureAwait(false);
            try
            {
                await (request.Streams(response) ? Task.CompletedTask : response.Content.LoadIntoBufferAsync(stop)).ConfigureAwait(false);
                return response;
            }
            catch
            {
                response.Dispose();
                throw;
            }
        }
    }

    /// <summary>Waits for something that a node sends.</summary>
    /// <exception cref="HttpRequestException">The connection failed, the node hangs, or the limit passed.</exception>
    public async Task<T> WatchAsync<T>(Uri endpoint, TimeSpan limit, Func<CancellationToken, Task<T>> receive, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(limit, _options.TimeProvider);
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        Task<T> receiving = receive(attempt.Token);
        Task watching = WaitForHangAsync(endpoint, attempt.Token);
        bool hangs = await Task.WhenAny(receiving, watching).ConfigureAwait(false) == watching && !attempt.IsCancellationRequested;
        await attempt.CancelAsync().ConfigureAwait(false);
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            return await receiving.ConfigureAwait(false);
        }
        catch (Exception error) when (error is OperationCanceledException or IOException or InvalidDataException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new HttpRequestException(
                hangs ? $"no response to a health probe within {_options.StallTimeout.TotalSeconds} s (setting {nameof(_options.StallTimeout)})"
                : timeout.IsCancellationRequested ? $"no response within {limit.TotalSeconds} s"
                : error.Message,
                error);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task WaitForHangAsync(Uri endpoint, CancellationToken stop)
    {
        do
        {
            await Task.Delay(_options.StallTimeout / 2, _options.TimeProvider, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!stop.IsCancellationRequested && await RespondsAsync(endpoint, stop).ConfigureAwait(false));
    }

    private async Task<bool> RespondsAsync(Uri endpoint, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(_options.StallTimeout, _options.TimeProvider);
        using var probe = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            // Any status is a sign of life: a proxy or an application may not serve this path.
            using HttpResponseMessage response = await _http.GetAsync(new Uri(endpoint, "-/healthy"), probe.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (error is OperationCanceledException or HttpRequestException)
        {
            // A node that is shutting down refuses new connections, but completes its requests.
            return !timeout.IsCancellationRequested;
        }
    }
}
