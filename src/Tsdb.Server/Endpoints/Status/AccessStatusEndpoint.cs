using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Endpoints.Status;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/access</c>: the caller's identity, permissions and tenants.</summary>
internal sealed class AccessStatusEndpoint(AccessPolicy access, TenantTable tenants, BrowserSignIn browsers, BootstrapSecretFile bootstrapSecret) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/access", HandleAsync)
        .WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus)
        .Documented("Status", "Returns the caller's identity", "The name of the caller's token or account, its permissions, its tenants and its scope.");

    private Task HandleAsync(HttpContext context)
    {
        TenantScope scope = access.ScopeOf(context);
        string[] names = [.. from tenant in tenants.All where !tenant.IsBeingDeleted && scope.Includes(tenant.Name) select tenant.Name];
        AccessRights rights = access.RightsOf(context);
        bool canCreateFirstToken = !access.HasTokens && rights.HasFlag(AccessRights.Admin) && scope.IsAll;
        var dataScope = (context.User.Identity as KnownIdentity)?.Token?.Data;
        var status = new AccessStatus(
            context.User.Identity?.Name,
            AccessRightsText.Of(rights),
            context.Request.NamedTenant() is { } named && names.Contains(named) ? named : names.FirstOrDefault(scope.Names[0]),
            names,
            dataScope is null && access.CanReadServerStatus(context),
            context.User.Identity?.AuthenticationType == BrowserSignIn.CookieScheme,
            browsers.IsEnabled,
            access.IsEnforced && access.HasTokens,
            canCreateFirstToken ? bootstrapSecret.FullPath : null,
            dataScope?.ToString(),
            dataScope?.Databases is [_, ..] databases ? [.. databases] : null);
        return Envelope.WriteAsync(context, status, DatabaseStatusJson.Default.Access);
    }
}
