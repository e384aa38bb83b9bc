using Tsdb.Server.Access.Registering;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Decides whose a request is. One for a route that concerns no single tenant gets none, and so cannot reach the samples of any.</summary>
internal sealed class TenantMiddleware(RequestDelegate next, Doors doors, TenantTable tenants)
{
    private static readonly UrlOnlyParameter InUrl = new(TenantRequests.Parameter);

    /// <summary>Serves a request that has the right for its route.</summary>
    public Task InvokeAsync(HttpContext context)
    {
        if (RouteRights.ScopeOf(context.GetEndpoint()) == RouteScope.Tenant)
        {
            context.Features.Set(tenants.AreSeveral || doors.AreGuarded ? Choose(context) : tenants.Default);
            context.Features.Set(tenants.AreSeveral ? InUrl : null);
        }

        return next(context);
    }

    private Tenant Choose(HttpContext context)
    {
        // Senders that were set up for Mimir name a tenant in any case. A server without tenants takes them as they are.
        TenantReach reach = doors.ReachOf(context);
        string name = (tenants.AreSeveral ? context.Request.NamedTenant() : null) ?? (reach.Names is [var only] ? only : throw new RequestException(
            StatusCodes.Status400BadRequest, $"Say which of your tenants is meant, in the header {TenantRequests.Header}: {string.Join(", ", reach.Names)}."));

        // The same words whether or not there is such a tenant.
        return reach.Includes(name)
            ? tenants.Find(name) ?? throw TenantChanges.Unknown(name)
            : throw new RequestException(StatusCodes.Status403Forbidden, $"You may act only for the tenant {string.Join(" or ", reach.Names)}.");
    }
}
