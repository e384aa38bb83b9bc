using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>Keeps the visitors of a proxy, and pages under a foreign host name, from using anonymous access. Immutable.</summary>
/// <remarks>
/// The page of news.example can let that name resolve to 127.0.0.1 (DNS rebinding). Its requests are then of the same origin, so only their Host gives them
/// away. A request that another node forwards has neither a Host nor proxy headers, and passes: the node that the client called has checked it.
/// </remarks>
internal sealed class AnonymousGuard(CsrfGuard csrf, SettingRejections rejections)
{
    private const string ForwardedFor = "X-Forwarded-For";

    /// <summary>Checks a request where nobody has said who may call, so that access is meant for this machine.</summary>
    /// <param name="context">The request.</param>
    /// <param name="remedy">A sentence that says how to admit the clients of a proxy.</param>
    /// <exception cref="RequestException">The request shows a proxy, or has a foreign host name.</exception>
    public void CheckUnstated(HttpContext context, string remedy)
    {
        HttpRequest request = context.Request;
        AccessRights needed = RoutePolicy.Of(context).Permission;

        // Grafana's data source proxy adds the address of its user. It gets what its data sources need: reading, and the ruler API where that is turned on.
        bool isRelayedByGrafana = needed is AccessRights.Read or AccessRights.Rules && request.Headers.ContainsKey(ForwardedFor) && IsGrafana(request);
        bool isHttp10Writer = IsHttp10Writer(context);
        if (LocalRequests.FindProxyTrace(request, isRelayedByGrafana ? ForwardedFor : null, allowsHttp10: isHttp10Writer) is { } trace)
        {
            string message = $"Anonymous requests through a proxy are not served, and this is one: {trace}. {remedy}";
            throw rejections.Reject(context, MissingSetting.Access, message);
        }

        CheckHost(context);
        if (isHttp10Writer)
        {
            context.Features.Set(IngestOnlyFeature.Instance);
        }

        if (isRelayedByGrafana && needed == AccessRights.Read)
        {
            context.Features.Set(new ReadOnlyFeature($"An anonymous request that Grafana relays may only read. {remedy}"));
        }
    }

    /// <summary>Checks a request where anonymous access is stated. Other clients than browsers may use any name, such as that of a container.</summary>
    /// <exception cref="RequestException">A browser uses a foreign host name.</exception>
    public void CheckStated(HttpContext context)
    {
        bool isBrowser = LocalRequests.HasBrowserAgent(context.Request) || context.Request.Headers.Origin.Count > 0;

        // Under a rebound name, the browser would not have accepted the server's certificate.
        bool isEncrypted = context.Features.Get<ITlsConnectionFeature>() is not null;

        // A page writes with an Origin header, which CsrfGuard checks. A device that merely calls itself Mozilla must not lose its samples.
        bool isWrite = RoutePolicy.Of(context).Permission == AccessRights.Write;
        if (isBrowser && !isEncrypted && !isWrite)
        {
            CheckHost(context);
        }
    }

    // Icinga writes with HTTP/1.0 and no Connection header, where nginx sends "Connection: close". nginx can be told to omit it, so only writes pass.
    private static bool IsHttp10Writer(HttpContext context)
    {
        HttpRequest request = context.Request;
        if (!HttpProtocol.IsHttp10(request.Protocol) || request.Headers.Connection.Count > 0 || LocalRequests.RemotePeerOf(context) is not null)
        {
            return false;
        }

        bool stores = context.GetEndpoint()?.Metadata.GetMetadata<MutatingEndpoint>() is not null && !HttpMethods.IsDelete(request.Method);
        return stores && RoutePolicy.Of(context).IsIngest;
    }

    // A visitor of a proxy can send Grafana's headers too, but cannot remove the "Connection: close" that many proxies add. Grafana sends no such header.
    private static bool IsGrafana(HttpRequest request)
    {
        bool namesGrafana = request.Headers.UserAgent.ToString().StartsWith("Grafana/", StringComparison.Ordinal)
            || request.Headers.ContainsKey("X-Grafana-Referer"); // its user agent is a setting
        return namesGrafana && request.Headers.Connection.Count == 0;
    }

    private void CheckHost(HttpContext context)
    {
        string host = context.Request.Host.Host.TrimEnd('.');
        if (!csrf.IsOwnName(host))
        {
            string message = $"Anonymous request rejected: {host} is not a known host name of this server. If it is one, {csrf.HowToTrust(host)}.";
            throw rejections.Reject(context, MissingSetting.HostName, message);
        }
    }
}
