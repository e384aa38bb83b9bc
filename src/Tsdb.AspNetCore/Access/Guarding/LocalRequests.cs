using System.Net;
using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Transport;

namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>Recognizes requests that a program on this machine sent directly. A loopback peer is not enough: proxies connect from there.</summary>
internal static class LocalRequests
{
    private static readonly string[] BrowserHeaders = ["Accept-Language", "Sec-Fetch-Site", "Upgrade-Insecure-Requests"];

    // Name prefixes.
    private static readonly string[] ProxyHeaders =
    [
        "Forwarded", "Via", "X-Forwarded", "X-Original-", "X-Real-IP", "X-Client-IP", "X-Cluster-Client-IP", "True-Client-IP", "CDN-Loop", "CF-", "Fastly-",
        "X-Envoy-", "X-ARR-", "X-Amzn-Trace-Id", "Tailscale-",
    ];

    /// <summary>Returns why a request is not local; null if it is.</summary>
    public static string? WhyNotLocal(HttpContext context)
    {
        HttpRequest request = context.Request;
        return context.Features.Get<ForwardedFeature>() is not null ? "another node forwarded it"
            : RemotePeerOf(context) is { } peer ? $"it comes from {peer}"
            : !IsLoopback(request.Host.Host) ? $"its Host is {request.Host}"
            : FindProxyTrace(request);
    }

    /// <summary>Returns the address of the peer if it is on another machine; otherwise null.</summary>
    public static IPAddress? RemotePeerOf(HttpContext context) => context.Connection.RemoteIpAddress is { } peer && !IPAddress.IsLoopback(peer) ? peer : null;

    /// <summary>Returns what shows that a request came through a proxy; null if nothing does.</summary>
    /// <param name="request">The request.</param>
    /// <param name="ignoredHeader">A proxy header that does not count.</param>
    /// <param name="allowsHttp10">True if HTTP/1.0 does not count.</param>
    public static string? FindProxyTrace(HttpRequest request, string? ignoredHeader = null, bool allowsHttp10 = false)
    {
        foreach ((string name, StringValues _) in request.Headers)
        {
            if (IsProxyHeader(name) && !name.Equals(ignoredHeader, StringComparison.OrdinalIgnoreCase))
            {
                return $"it has the proxy header {name}";
            }
        }

        // With nothing but proxy_pass, nginx adds no header at all. Before release 1.29.7 it uses HTTP/1.0.
        bool isHttp10 = HttpProtocol.IsHttp10(request.Protocol);
        if (isHttp10 && !allowsHttp10)
        {
            return "it uses HTTP/1.0, as nginx does when it proxies";
        }

        // Later releases only remove the Connection header. Browsers always send one, so an operator who opens the published page learns of the problem.
        bool hasBrowserHeader = Array.Exists(BrowserHeaders, request.Headers.ContainsKey);
        bool isFromBrowser = hasBrowserHeader && HasBrowserAgent(request);
        bool lacksConnection = (isHttp10 || HttpProtocol.IsHttp11(request.Protocol)) && request.Headers.Connection.Count == 0;
        return isFromBrowser && lacksConnection ? "it is a browser's request whose Connection header has been removed" : null;
    }

    /// <summary>Returns true if the User-Agent is a browser's. The web commands of PowerShell call themselves Mozilla too, and do not count.</summary>
    public static bool HasBrowserAgent(HttpRequest request)
    {
        string agent = request.Headers.UserAgent.ToString();
        return agent.StartsWith("Mozilla/", StringComparison.Ordinal) && !agent.Contains("PowerShell", StringComparison.Ordinal);
    }

    private static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static bool IsProxyHeader(string name)
    {
        foreach (string prefix in ProxyHeaders)
        {
            if (name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }
}
