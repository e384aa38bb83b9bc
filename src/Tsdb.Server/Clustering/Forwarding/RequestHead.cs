using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Forwarding;
using Tsdb.Embedded.Forwarding;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>Converts a request's line and headers to and from <see cref="ForwardedRequest"/>.</summary>
internal static class RequestHead
{
    private const string FetchSite = "Sec-Fetch-Site";

    private static readonly string[] ForwardedHeaders =
    [
        "Content-Type", "Content-Encoding", "Accept", "Accept-Encoding", "Authorization", "User-Agent", "X-Prometheus-Remote-Write-Version", "tracestate",
        "Last-Event-ID", "Cookie", TenantRequests.Header, TenantRequests.OwnHeader, .. DatabaseHeaders.Names, DatabaseHeaders.Policy, DatabaseHeaders.TableType,
        ExactHeader.Name, RouteProbe.Header,
    ];

    /// <summary>Returns true unless the request declares that it has no body.</summary>
    public static bool HasBody(HttpContext context) => context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? true;

    public static ForwardedRequest Of(HttpContext context)
    {
        HttpRequest request = context.Request;
        List<KeyValuePair<string, string>> headers =
            [.. from name in ForwardedHeaders from value in request.Headers[name] where value is not null select KeyValuePair.Create(name, value)];
        if ((Activity.Current?.Id ?? request.Headers.TraceParent.ToString()) is { Length: > 0 } parent)
        {
            headers.Add(new(HeaderNames.TraceParent, parent));
        }

        // Only this node knows its own origins, so it makes the cross-origin check. The primary needs the result for routes whose parameters decide whether
        // they change data.
        if (MayOnlyRead(context))
        {
            headers.Add(new(FetchSite, "cross-site"));
        }

        return new ForwardedRequest(request.Method, EncodeTarget(request), headers)
        {
            ContentLength = HasBody(context) ? request.ContentLength : 0,
            ReceivedNs = context.Features.GetRequiredFeature<ReceiveTime>().Ns,
            Client = context.Connection.RemoteIpAddress,
        };
    }

    /// <summary>Returns the features that Kestrel would create for the request.</summary>
    public static FeatureCollection ToFeatures(ForwardedRequest head, string scheme, string pathPrefix)
    {
        // The target must reach the route that the other node matched, so it is decoded once and not normalized.
        int queryAt = head.Target.IndexOf('?', StringComparison.Ordinal) is >= 0 and int at ? at : head.Target.Length;

        // This node's prefix is added, or the pipeline would strip it from a route that starts like it.
        var request = new HttpRequestFeature
        {
            Protocol = HttpProtocol.Http11,
            Scheme = scheme,
            Method = head.Method,
            RawTarget = head.Target,
            Path = pathPrefix + PathString.FromUriComponent(head.Target[..queryAt]).Value,
            QueryString = head.Target[queryAt..],
        };
        foreach ((string name, string value) in head.Headers)
        {
            request.Headers.Append(name, value);
        }

        request.Headers.ContentLength = head.ContentLength;
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(request);
        features.Set<IHttpRequestBodyDetectionFeature>(new BodyDetection(head.ContentLength != 0));
        features.Set<IHttpConnectionFeature>(new HttpConnectionFeature { RemoteIpAddress = head.Client ?? IPAddress.Loopback });
        features.Set(head.ReceivedNs is { } receivedNs ? new ReceiveTime(receivedNs) : null);
        return features;
    }

    private static bool MayOnlyRead(HttpContext context)
    {
        bool isFromBrowser = context.Request.Headers.Origin.Count > 0 || context.Request.Headers.ContainsKey(FetchSite);
        if (!isFromBrowser && context.Features.Get<ReadOnlyFeature>() is null)
        {
            return false;
        }

        try
        {
            context.RequestServices.GetRequiredService<CsrfGuard>().Check(context.Request);
            return false;
        }
        catch (RequestException)
        {
            return true;
        }
    }

    // PathString would not re-encode a decoded "%2e%2e", and the other node would decode it a second time, to "..".
    private static string EncodeTarget(HttpRequest request) =>
        string.Join('/', (request.Path.Value ?? "").Split('/').Select(Uri.EscapeDataString)) + request.QueryString.Value;

    private sealed record BodyDetection(bool CanHaveBody) : IHttpRequestBodyDetectionFeature;
}
