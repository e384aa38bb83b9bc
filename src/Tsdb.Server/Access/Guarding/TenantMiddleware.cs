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
        if (RoutePolicy.Of(context).Scope == RouteScope.Tenant)
        {
            // Senders that were set up for Mimir name a tenant in any case. A server without tenants takes them as they are, but deletes nothing for them.
            bool namesCount = tenants.AreInUse || RoutePolicy.Of(context).Permission == AccessRights.Admin
                || context.Request.Headers.ContainsKey(TenantRequests.OwnHeader);
            context.Features.Set(namesCount || doors.AreGuarded ? Choose(context, namesCount ? context.Request.NamedTenant() : null) : tenants.Default);
            context.Features.Set(namesCount ? InUrl : null);
        }

        return next(context);
    }

    private Tenant Choose(HttpContext context, string? named)
    {
        // Open doors let it in, and its samples would become the default tenant's: as after a restore, which brings tenants back and no tokens.
        if (!doors.AreGuarded && tenants.AreInUse && SentSecret.Find(context.Request) is { } secret && TokenSecret.LooksLikeOne(secret)
            && doors.FindToken(secret) is null)
        {
            throw new RequestException(StatusCodes.Status401Unauthorized, "The token is none of this server's, so nobody can tell which tenant it is for.");
        }

        TenantReach reach = doors.ReachOf(context);
        string name = named ?? (reach.Names is [var only] ? only : throw new RequestException(
            StatusCodes.Status400BadRequest, $"Say which of your tenants is meant, in the header {TenantRequests.Header}: {string.Join(", ", reach.Names)}."));

        // The same words whether or not there is such a tenant.
        return reach.Includes(name)
            ? tenants.Find(name) ?? throw TenantChanges.Unknown(name)
            : throw new RequestException(StatusCodes.Status403Forbidden, $"You may act only for the tenant {string.Join(" or ", reach.Names)}.");
    }
}
