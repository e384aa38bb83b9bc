using Microsoft.AspNetCore.Http.Features;

namespace Tsdb.Server.Tenants;

/// <summary>Whose a request is.</summary>
internal static class TenantRequests
{
    /// <summary>The header that names a tenant, as Grafana, Mimir and Loki have it.</summary>
    public const string Header = "X-Scope-OrgID";

    /// <summary>The parameter that does, for links and for clients that cannot set headers.</summary>
    public const string Parameter = "tenant";

    /// <summary>The tenant that a request for samples was let in for.</summary>
    public static Tenant Tenant(this HttpContext context) => context.Features.GetRequiredFeature<Tenant>();

    /// <summary>The tenant that a request asks for, which it may not be allowed; null for none.</summary>
    public static string? NamedTenant(this HttpRequest request) =>
        request.Headers[Header].ToString() is { Length: > 0 } inHeader ? inHeader
        : request.Query[Parameter].ToString() is { Length: > 0 } inQuery ? inQuery
        : null;
}
