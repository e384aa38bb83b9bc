using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Embedded.Forwarding;

namespace Tsdb.AspNetCore.Endpoints;

/// <summary>The part of a receiver in finding cycles of forwarding.</summary>
internal static class RouteProbes
{
    /// <summary>Passes a probe on to the endpoints of a tenant's remote write. A server with a configuration registers it as a service.</summary>
    public delegate Task<RouteEnd> RemoteWrite(string tenant, RouteProbe probe, CancellationToken cancellationToken);

    /// <summary>Answers a request's probe, if it has one. Call it before the data of a write is stored.</summary>
    public static async ValueTask ReceiveAsync(HttpContext context, IDatabaseHost host)
    {
        if (!context.Request.Headers.UserAgent.ToString().StartsWith("TsdbServer", StringComparison.Ordinal)
            && !context.Request.Headers.ContainsKey(RouteProbe.Header))
        {
            return;
        }

        Tenant tenant = context.Tenant();
        CycleGuard? forwarder = host.For(tenant).Open.Forwarder?.Cycles;
        if (RouteProbe.Read(context.Request.Headers[RouteProbe.Header]) is not { } probe)
        {
            forwarder?.OnReceiving();
            return;
        }

        Task<RouteEnd>?[] routes =
        [
            forwarder?.PassOnAsync(probe, context.RequestAborted),
            context.RequestServices.GetService<RemoteWrite>()?.Invoke(tenant.Name, probe, context.RequestAborted),
        ];
        RouteEnd[] ends = await Task.WhenAll(routes.OfType<Task<RouteEnd>>());
        context.Response.Headers[RouteProbe.Header] = ends.DefaultIfEmpty(RouteEnd.Elsewhere).Max().ToString();
    }
}
