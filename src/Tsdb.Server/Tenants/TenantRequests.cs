using Microsoft.AspNetCore.Http.Features;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Tenants;

/// <summary>Whose a request is.</summary>
internal static class TenantRequests
{
    /// <summary>The header that names a tenant, as Grafana, Mimir and Loki have it.</summary>
    public const string Header = "X-Scope-OrgID";

    /// <summary>The same for clients of this server alone: it counts even where there are no tenants.</summary>
    public const string OwnHeader = "X-Tsdb-Tenant";

    /// <summary>The parameter that does, for links and for clients that cannot set headers.</summary>
    public const string Parameter = "tenant";

    /// <summary>The tenant that a request for samples was let in for.</summary>
    public static Tenant Tenant(this HttpContext context) => context.Features.GetRequiredFeature<Tenant>();

    /// <summary>The tenant that a request asks for, which it may not be allowed; null for none.</summary>
    /// <exception cref="RequestException">It asks for two.</exception>
    public static string? NamedTenant(this HttpRequest request) =>
        Agree(Agree(request.Headers[Header], request.Headers[OwnHeader]), request.Query[Parameter]) is { Length: > 0 } name ? name : null;

    private static string? Agree(string? one, string? other) =>
        string.IsNullOrEmpty(one) ? other
        : string.IsNullOrEmpty(other) || one == other ? one
        : throw new RequestException(StatusCodes.Status400BadRequest, $"The request names two tenants, {one} and {other}.");
}
