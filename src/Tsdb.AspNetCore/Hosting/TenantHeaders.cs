using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Hosting;

/// <summary>Decides whether the tenant that a request names counts where only the default tenant exists (docs/decisions/0146).</summary>
internal static class TenantHeaders
{
    private const string MimirDefault = "anonymous"; // the tenant of a Mimir without tenants

    /// <summary>Returns false if the request names no tenant, or only in a way that is ignored.</summary>
    public static bool MustHonorTenant(this IDatabaseHost host, HttpContext context, Tenant defaultTenant)
    {
        HttpRequest request = context.Request;
        if (request.Headers.ContainsKey(TenantRequests.OwnHeader) || request.Query.ContainsKey(TenantRequests.Parameter))
        {
            return true;
        }

        if (!request.Headers.TryGetValue(TenantRequests.Header, out StringValues named))
        {
            return false;
        }

        if (RoutePolicy.Of(context).Permission == AccessRights.Admin)
        {
            return true; // a deletion for another tenant must not reach the default one
        }

        // A directory from before 0.7.0 may have senders that are configured for Mimir, and an upgrade must not stop them. All nodes of a cluster see
        // the same mode. One without an open database, such as a gateway, leaves the check to the node that it forwards to.
        bool isNewDirectory = host.IsReady && host.For(defaultTenant).Open.Data.Databases.UnifiesDefault;
        return isNewDirectory && named != MimirDefault;
    }
}
