using System.Net;
using Tsdb.AspNetCore.Transport;

namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>Recognizes requests that a program on this machine sent directly. A loopback peer is not enough: proxies connect from there.</summary>
internal static class LocalRequests
{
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
            : context.Connection.RemoteIpAddress is { } peer && !IPAddress.IsLoopback(peer) ? $"it comes from {peer}"
            : !IsLoopback(request.Host.Host) ? $"its Host is {request.Host}"
            : request.Headers.Keys.FirstOrDefault(IsProxyHeader) is { } header ? $"it has the proxy header {header}"
            : HttpProtocol.IsHttp10(request.Protocol) ? "it uses HTTP/1.0, as nginx does when it proxies" // by default it adds no header at all
            : null;
    }

    private static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static bool IsProxyHeader(string name) => ProxyHeaders.Any(prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
}
