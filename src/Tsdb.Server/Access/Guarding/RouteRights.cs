using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Authorization;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Says which right a route needs, and whom it concerns.</summary>
/// <remarks>
/// A new route is safe until it is named here: it needs <see cref="AccessRights.Read"/> at least, and among status and administration it is the server's.
/// </remarks>
internal static class RouteRights
{
    private const string Admin = "/api/v1/admin/";
    private const string Status = "/api/v1/status/";
    private const string Tokens = "/api/v1/admin/tokens";
    private const string Deletion = "/api/v2/delete"; // as delete_series, by another client's path

    // Programs that start and watch the server ask these, and clients before they have a token. They tell nothing of anybody's data.
    private static readonly string[] Open = ["/-/healthy", "/-/ready", "/health", "/ready", "/ping", "/login", "/logout"];

    private static readonly string[] OfNobody = [Status + "buildinfo", Status + "access"];

    private static readonly string[] OfTenant =
        [Status + "tsdb", Status + "active_queries", Status + "tenant", Admin + "tsdb/delete_series", Admin + "queries", "/query", "/federate"];

    private static readonly Needs OfNoEndpoint = new(AccessRights.Read, RouteScope.Nobody);
    private static readonly ConditionalWeakTable<Endpoint, Needs> Known = []; // each request asks several times

    /// <summary>Says whether a request makes a token.</summary>
    public static bool IsMakingToken(HttpContext context) =>
        HttpMethods.IsPost(context.Request.Method) && (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText == Tokens;

    /// <summary>The right that an endpoint needs.</summary>
    /// <param name="endpoint">Null for a path without one.</param>
    public static AccessRights Of(Endpoint? endpoint) => NeedsOf(endpoint).Right;

    /// <summary>Whom an endpoint concerns.</summary>
    /// <param name="endpoint">Null for a path without one.</param>
    public static RouteScope ScopeOf(Endpoint? endpoint) => NeedsOf(endpoint).Scope;

    private static Needs NeedsOf(Endpoint? endpoint) => endpoint is RouteEndpoint ? Known.GetValue(endpoint, Classify) : OfNoEndpoint;

    private static Needs Classify(Endpoint endpoint)
    {
        string path = ((RouteEndpoint)endpoint).RoutePattern.RawText ?? "";
        AccessRights right = IsBelow(Admin) || path == Deletion ? AccessRights.Admin
            : endpoint.Metadata.GetMetadata<WritingEndpoint>() is not null ? AccessRights.Write
            : Open.Contains(path) || endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null ? AccessRights.None
            : AccessRights.Read;
        RouteScope scope = OfNobody.Contains(path) ? RouteScope.Nobody
            : OfTenant.Contains(path) ? RouteScope.Tenant
            : IsBelow(Admin) || IsBelow(Status) || path == "/metrics" ? RouteScope.Server
            : IsBelow("/api/") || right == AccessRights.Write ? RouteScope.Tenant
            : RouteScope.Nobody;
        return new Needs(right, scope);

        bool IsBelow(string start) => path.StartsWith(start, StringComparison.Ordinal);
    }

    private sealed record Needs(AccessRights Right, RouteScope Scope);
}
