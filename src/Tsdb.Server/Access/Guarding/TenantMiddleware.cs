using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Resolves the tenant and the scope of a request. Routes that are not tenant-scoped get no tenant, and so cannot access any samples.</summary>
internal sealed class TenantMiddleware(RequestDelegate next, AccessPolicy access, TenantTable tenants, IDatabaseHost host, SettingRejections rejections)
{
    private static readonly UrlOnlyParameter InUrl = new(TenantRequests.Parameter);

    /// <summary>Serves a request that is already authorized for its route.</summary>
    public Task InvokeAsync(HttpContext context)
    {
        var policy = RoutePolicy.Of(context);
        if (policy.Scope != RouteScope.None && access.DataScopeOf(context) is { } scope)
        {
            context.Features.Set(policy.AppliesDataScope ? scope : throw scope.Refusal("use this route, which covers other data too"));
        }

        if (policy.Scope == RouteScope.Tenant)
        {
            bool honorNames = tenants.AreInUse || host.MustHonorTenant(context, tenants.Default);
            context.Features.Set(honorNames || access.IsEnforced ? Choose(context, honorNames ? context.Request.NamedTenant() : null) : tenants.Default);
            context.Features.Set(InUrl);
            if (tenants.AreInUse)
            {
                context.Features.Set(context.Tenant().RequestShare);
            }
        }

        return next(context);
    }

    private Tenant Choose(HttpContext context, string? named)
    {
        // Without authentication, an unknown token's samples would go to the default tenant. This happens after a restore, which includes tenants but no
        // tokens.
        if (!access.IsEnforced && tenants.AreInUse && RequestSecret.Find(context.Request) is { } secret && TokenSecret.LooksLikeToken(secret)
            && access.FindToken(secret) is null)
        {
            throw new RequestException(StatusCodes.Status401Unauthorized, "The token is unknown, so its tenant cannot be determined.");
        }

        TenantScope scope = access.ScopeOf(context);
        string name = named ?? (scope.Names is [var only] ? only : throw new RequestException(
            StatusCodes.Status400BadRequest, $"Specify one of your tenants in the {TenantRequests.Header} header: {string.Join(", ", scope.Names)}."));

        if (scope.Includes(name))
        {
            return tenants.FindUsable(name) ?? throw PostponeWrite(context, named) ?? TenantRequests.Unknown(name);
        }

        // The 403 does not reveal whether the tenant exists. A server without tenants has nothing to reveal.
        RequestException? postponed = tenants.AreInUse || name == tenants.Default.Name ? null : PostponeWrite(context, named);
        throw postponed ?? new RequestException(StatusCodes.Status403Forbidden, $"Access is limited to tenant {string.Join(" or ", scope.Names)}.");
    }

    private RequestException? PostponeWrite(HttpContext context, string? named) =>
        named is null ? null : rejections.RejectTenant(context, TenantRequests.Unknown(named).Message);
}
