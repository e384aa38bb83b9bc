using System.Text.Json.Nodes;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/access</c>: the caller's identity, permissions and tenants.</summary>
internal sealed class AccessStatusEndpoint(AccessPolicy access, TenantTable tenants, BrowserSignIn browsers) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/access", HandleAsync)
        .WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus)
        .Documented("Status", "Tells who you are", "The name of your token or account, what it allows, and for which tenants.");

    private Task HandleAsync(HttpContext context)
    {
        TenantScope reach = access.ScopeOf(context);
        string[] names = [.. from tenant in tenants.All where !tenant.IsBeingDeleted && reach.Includes(tenant.Name) select tenant.Name];
        return Envelope.WriteAsync(context, new JsonObject
        {
            ["name"] = context.User.Identity?.Name,
            ["allow"] = AccessRightsText.Of(access.RightsOf(context)),
            ["tenant"] = context.Request.NamedTenant() is { } named && names.Contains(named) ? named : names.FirstOrDefault(reach.Names[0]),
            ["tenants"] = new JsonArray([.. names.Select(name => (JsonNode)name)]),
            ["wholeServer"] = access.SeesWholeServer(context),
            ["signedIn"] = context.User.Identity?.AuthenticationType == BrowserSignIn.CookieScheme,
            ["canSignIn"] = browsers.IsEnabled,
        });
    }
}
