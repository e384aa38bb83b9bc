using Tsdb.AspNetCore.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>What a request may do, for endpoints that decide more than their <see cref="RoutePolicy"/>. Safe for concurrent use.</summary>
internal interface IAccessPolicy
{
    /// <summary>The permissions of a request. Authentication must have run already.</summary>
    AccessRights RightsOf(HttpContext context);

    /// <summary>Returns true if a request may read server-wide status, which discloses all tenants.</summary>
    bool CanReadServerStatus(HttpContext context);

    /// <summary>Returns true if a request may see a tenant's activity: its own tenant's, or any if its scope is all tenants and it names none.</summary>
    bool CanMonitor(HttpContext context, Tenant? tenant);

    /// <summary>Returns true if a long-running request, such as a live stream, is still authorized.</summary>
    bool StillAllows(HttpContext context);

    /// <summary>Names the caller of a request for the audit log; null if it is anonymous.</summary>
    string? NameCaller(HttpContext context);
}
