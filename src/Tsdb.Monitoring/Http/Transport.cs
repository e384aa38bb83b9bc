using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using Tsdb.Monitoring.Sources;

namespace Tsdb.Monitoring.Http;

/// <summary>The connections of a client for one version of its certificates: TLS, proxy and HTTP version. Thread-safe.</summary>
internal sealed class Transport : IDisposable
{
    private readonly HttpClientConfig _config;
    private readonly string _userAgent;
    private readonly TlsOptions _tls;
    private readonly ProxySelector? _proxies;
    private readonly HttpMessageInvoker _connections;
    private readonly HttpMessageInvoker? _tunnels;

    public Transport(HttpClientConfig config, MonitoringServices services, (string Ca, string Certificate, string Key) pem)
    {
        (_config, _userAgent, Pem, _tls) = (config, services.UserAgent, pem, new TlsOptions(config.Tls, pem));
        _proxies = config.Proxy is { Url: null, IsFromEnvironment: false } ? null : new ProxySelector(config.Proxy, services.Environment);
        _tunnels = _proxies is null ? null : new HttpMessageInvoker(CreateHandler());
        SocketsHttpHandler handler = CreateHandler();
        handler.PooledConnectionLifetime = config.ReusesConnections ? Timeout.InfiniteTimeSpan : TimeSpan.Zero;
        (handler.UseProxy, handler.Proxy) = (_proxies is not null, _proxies);
        handler.ConnectCallback = ConnectAsync;
        _connections = new HttpMessageInvoker(handler);
    }

    /// <summary>The certificates and the key that it was created with.</summary>
    public (string Ca, string Certificate, string Key) Pem { get; }

    /// <summary>Adds a header. A line break in it would start another header.</summary>
    /// <exception cref="HttpRequestException">The name or the value is invalid. The message omits the value.</exception>
    public static void AddHeader(HttpHeaders headers, string name, string value)
    {
        if (value.AsSpan().ContainsAny('\r', '\n', '\0') || !headers.TryAddWithoutValidation(name, value))
        {
            throw new HttpRequestException($"the header {name} has an invalid name or value");
        }
    }

    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Uri url = request.RequestUri!;

        // A handshake for server_name happens in ConnectAsync, which cannot know which version the pool expects.
        request.Version = url.Scheme is "https" && _config is { AllowsHttp2: true, Tls.ServerName: null } ? HttpVersion.Version20 : HttpVersion.Version11;
        if (_proxies?.GetProxy(url) is { Scheme: "http" or "https" } proxy && HttpUrls.BasicOf(proxy) is { } authorization)
        {
            AddHeader(request.Headers, "Proxy-Authorization", authorization);
        }

        return _connections.SendAsync(request, cancellationToken);
    }

    public void Dispose()
    {
        _connections.Dispose();
        _tunnels?.Dispose();
    }

    // 0.0.0.0 and [::], copied from a listen address, mean this machine in Go. .NET refuses to connect to them.
    private static IPAddress[]? LoopbacksOf(string host) => !IPAddress.TryParse(host, out IPAddress? address) ? null
        : address.Equals(IPAddress.Any) ? [IPAddress.Loopback]
        : !address.Equals(IPAddress.IPv6Any) ? null
        : Socket.OSSupportsIPv6 ? [IPAddress.IPv6Loopback, IPAddress.Loopback] : [IPAddress.Loopback];

    private async Task<Stream> OpenSocketAsync(DnsEndPoint endpoint, CancellationToken cancellationToken)
    {
        Socket socket = _config.SocketPath is null
            ? new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }
            : new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await (_config.SocketPath is { } path ? socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken).AsTask()
                : LoopbacksOf(endpoint.Host) is { } loopbacks ? socket.ConnectAsync(loopbacks, endpoint.Port, cancellationToken).AsTask()
                : socket.ConnectAsync(endpoint, cancellationToken).AsTask()).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private SocketsHttpHandler CreateHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        ActivityHeadersPropagator = null,
        RequestHeaderEncodingSelector = static (_, _) => System.Text.Encoding.UTF8,
        PooledConnectionIdleTimeout = TimeSpan.FromMinutes(5), // longer than any usual scrape interval
        KeepAlivePingDelay = TimeSpan.FromMinutes(1), // a canceled request does not close a dead HTTP/2 connection
        EnableMultipleHttp2Connections = true,
        SslOptions = _tls.Create(),
        ConnectCallback = (context, cancellationToken) => new ValueTask<Stream>(OpenSocketAsync(context.DnsEndPoint, cancellationToken)),
    };

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        Uri url = context.InitialRequestMessage.RequestUri!;
        Uri? proxy = _proxies?.For(url);
        bool isTunnel = ProxySelector.IsTunnel(url, proxy);
        Stream stream = await (isTunnel ? OpenTunnelAsync(proxy!, url, cancellationToken) : OpenSocketAsync(context.DnsEndPoint, cancellationToken))
            .ConfigureAwait(false);
        if (_config.Tls.ServerName is null || url.Scheme is not "https" || (proxy is not null && !isTunnel))
        {
            return stream;
        }

        // The handler would send the URL's host as the server name; it skips its own handshake if it is given a TLS stream.
        var secure = new SslStream(stream);
        try
        {
            await secure.AuthenticateAsClientAsync(_tls.Create(), cancellationToken).ConfigureAwait(false);
            return secure;
        }
        catch
        {
            await secure.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task<Stream> OpenTunnelAsync(Uri proxy, Uri url, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Connect, proxy);
        request.Headers.Host = $"{(url.HostNameType is UriHostNameType.IPv6 ? url.Host : url.IdnHost)}:{url.Port}";
        foreach ((string name, Credential value) in _config.Proxy.ConnectHeaders)
        {
            AddHeader(request.Headers, name, value.Text ?? "");
        }

        foreach ((string name, string? value) in new[] { ("User-Agent", _userAgent), ("Proxy-Authorization", HttpUrls.BasicOf(proxy)) })
        {
            if (value is not null && !request.Headers.NonValidated.Contains(name))
            {
                AddHeader(request.Headers, name, value);
            }
        }

        HttpResponseMessage response = await _tunnels!.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (response.StatusCode != HttpStatusCode.OK)
        {
            response.Dispose();
            throw new HttpRequestException($"the proxy responded to CONNECT with HTTP status {(int)response.StatusCode}");
        }

        return await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
    }
}
