using Microsoft.AspNetCore.Http.Features;
using Tsdb.Cluster.Forwarding;
using Tsdb.Model.Errors;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Clustering;

/// <summary>Serves a request on the primary, and forwards it there from any other node. Safe for concurrent use.</summary>
internal sealed class RequestProxy(NodeRuntime runtime)
{
    private const int MaxForwardedBytes = 64 << 20; // held in memory, so that they can be sent again

    private static readonly string[] ForwardedHeaders =
        ["Content-Type", "Content-Encoding", "Accept", "Accept-Encoding", "Authorization", "User-Agent", "X-Prometheus-Remote-Write-Version", "traceparent",
            "tracestate", "Last-Event-ID", "Cookie", TenantRequests.Header, TenantRequests.OwnHeader];

    /// <inheritdoc cref="IClusterHost.ServeAtPrimaryAsync"/>
    public Task ServeAsync(HttpContext context, RequestDelegate local) => IsPrimary() ? local(context) : ForwardAsync(context, local);

    // PathString would leave a decoded "%2e%2e" as it is, and the other node would decode it a second time, to "..".
    private static string EncodeTarget(HttpRequest request) =>
        string.Join('/', (request.PathBase.Value + request.Path.Value).Split('/').Select(Uri.EscapeDataString)) + request.QueryString.Value;

    private bool IsPrimary()
    {
        try
        {
            return runtime.Role.Writer is null;
        }
        catch (UnavailableException refusal) when (RequestForwarder.IsPassing(refusal))
        {
            return false;
        }
    }

    private async Task ForwardAsync(HttpContext context, RequestDelegate local)
    {
        HttpRequest request = context.Request;
        if (request.Headers.ContainsKey(RequestForwarder.Mark))
        {
            throw new UnavailableException("This server is no longer the primary.", TimeSpan.FromSeconds(1));
        }

        using PooledBytes body = await PooledBytes.ReadAsync(context, request.BodyReader, MaxForwardedBytes) ?? throw new LimitExceededException(
            "The request has to be forwarded, and its body is larger", MaxForwardedBytes, "none: send it in parts, or to the primary");
        var forwarded = new ForwardedRequest(
            request.Method,
            EncodeTarget(request),
            [.. from name in ForwardedHeaders from value in request.Headers[name] where value is not null select KeyValuePair.Create(name, value)],
            body.Memory);
        if (!await runtime.Node.Forwarder.TrySendAsync(forwarded, () => runtime.Role.Writer, new ForwardedAnswer(context.Response), context.RequestAborted))
        {
            request.Body = body.AsStream();
            context.Features.Set<IRequestBodyPipeFeature>(null); // so that readers take this body, not the one that is read
            await local(context);
        }
    }
}
