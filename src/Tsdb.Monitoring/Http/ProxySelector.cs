using System.Net;

namespace Tsdb.Monitoring.Http;

/// <summary>Chooses the proxy for a URL by Go's rules. Thread-safe.</summary>
/// <remarks>As an <see cref="IWebProxy"/> it leaves out tunnels: <see cref="Transport"/> opens them, since .NET cannot add headers to CONNECT.</remarks>
internal sealed class ProxySelector : IWebProxy, ICredentials
{
    private readonly string? _http;
    private readonly string? _https;
    private readonly string[]? _exceptions; // null if even loopback addresses go through the proxy

    public ProxySelector(ProxyConfig config, Func<string, string?> environment)
    {
        (_http, _https, string? exceptions) = config.IsFromEnvironment
            ? (Variable("HTTP_PROXY"), Variable("HTTPS_PROXY"), Variable("NO_PROXY") ?? "")
            : (config.Url?.Text, config.Url?.Text, config.NoProxy is "" ? null : config.NoProxy);
        _exceptions = exceptions?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        Credentials = this;

        string? Variable(string name) => new[] { name, name.ToLowerInvariant() }.Select(environment).FirstOrDefault(value => value is { Length: > 0 });
    }

    public ICredentials? Credentials { get; set; }

    /// <summary>Returns true if a request through this proxy needs a CONNECT tunnel.</summary>
    public static bool IsTunnel(Uri url, Uri? proxy) => url.Scheme is "https" && proxy?.Scheme is "http" or "https";

    /// <summary>Returns the proxy; null for a direct connection.</summary>
    public Uri? For(Uri url) =>
        (url.Scheme is "https" ? _https : _http) is not { } proxy || (_exceptions is not null && (url.IsLoopback || _exceptions.Any(one => Covers(one, url))))
            ? null
            : Parse(proxy) ?? throw new HttpRequestException("the proxy's URL is not a valid http, https or socks5 URL");

    public Uri? GetProxy(Uri destination) => For(destination) is var proxy && IsTunnel(destination, proxy) ? null : proxy;

    public bool IsBypassed(Uri host) => GetProxy(host) is null;

    // Only SOCKS asks: an HTTP proxy gets its header with the first request.
    public NetworkCredential? GetCredential(Uri uri, string authType) => uri.Scheme is "socks5" ? HttpUrls.UserOf(uri) : null;

    private static Uri? Parse(string proxy)
    {
        string text = proxy.Contains("://", StringComparison.Ordinal) ? proxy.Replace("socks5h://", "socks5://", StringComparison.Ordinal) : $"http://{proxy}";
        return Uri.TryCreate(HttpUrls.WithHost(text), UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" or "socks5" ? url : null;
    }

    private static bool Covers(string exception, Uri url)
    {
        bool isAddress = IPAddress.TryParse(url.IdnHost, out IPAddress? address);
        if (IPNetwork.TryParse(exception, out IPNetwork network))
        {
            return isAddress && network.Contains(address!);
        }

        if (IPEndPoint.TryParse(exception, out IPEndPoint? endpoint))
        {
            return endpoint.Address.Equals(address) && (endpoint.Port == 0 || endpoint.Port == url.Port);
        }

        // "example.org" covers the name and its subdomains; ".example.org" and "*.example.org" cover only the subdomains.
        string domain = exception.StartsWith("*.", StringComparison.Ordinal) ? exception[1..] : exception;
        string host = domain.Contains(':', StringComparison.Ordinal) ? $"{url.IdnHost}:{url.Port}" : url.IdnHost;
        return exception is "*" || (!isAddress && (domain.StartsWith('.') ? host : $".{host}")
            .EndsWith(domain.StartsWith('.') ? domain : $".{domain}", StringComparison.OrdinalIgnoreCase));
    }
}
