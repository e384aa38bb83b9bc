using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Hosting;

/// <summary>Decides whether the tenant that a request names counts where only the default tenant exists (docs/decisions/0146).</summary>
internal static class TenantHeaders
{
    /// <summary>Returns false if the request names no tenant, or only in a way that is ignored.</summary>
    public static bool MustHonorTenant(this IDatabaseHost host, HttpContext context, Tenant defaultTenant)
    {
        HttpRequest request = context.Request;
        if (request.Headers.ContainsKey(TenantRequests.OwnHeader) || request.Query.ContainsKey(TenantRequests.Parameter))
        {
            return true;
        }

        if (!request.Headers.ContainsKey(TenantRequests.Header))
        {
            return false;
        }

        // A directory from before 0.7.0 may have senders that are configured for Mimir, and that would drop their samples after a 404. All nodes of a
        // cluster see the same mode. One without an open database, such as a gateway, leaves the check to the node that it forwards to.
        bool isNewDirectory = host.IsReady && host.For(defaultTenant).Open.Data.Databases.UnifiesDefault;
        return isNewDirectory || RoutePolicy.Of(context).Permission == AccessRights.Admin; // a deletion for another tenant must not reach the default one
    }
}
