using Microsoft.AspNetCore.Authorization;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Application;

/// <summary>Authorization in an application, which decides who may call. The <see cref="TsdbEndpointOptions"/> of a route decide what. Immutable.</summary>
internal sealed class ApplicationAccess(
    IHostEnvironment environment, AnonymousGuard anonymous, CsrfGuard csrf, SettingRejections rejections, IDatabaseHost host) : IAccessPolicy
{
    private const string Remedy = "Call RequireAuthorization or AllowAnonymous on the result of MapTsdb.";

    /// <summary>Returns the options of the <c>MapTsdb</c> call that a request's route belongs to.</summary>
    public static TsdbEndpointOptions OptionsOf(HttpContext context) => context.GetEndpoint()!.Metadata.GetRequiredMetadata<TsdbEndpointOptions>();

    /// <summary>Rejects a request that may not use its route. The application's authorization must have run already.</summary>
    /// <exception cref="RequestException">The request is rejected.</exception>
    public void Check(HttpContext context)
    {
        if (!HasAuthorization(context.GetEndpoint()!.Metadata))
        {
            CheckWithoutPolicy(context);
        }

        var policy = RoutePolicy.Of(context);
        if (FindMissingOption(policy, OptionsOf(context)) is { } option)
        {
            string message = $"This route is disabled: set {option} in the options of MapTsdb.";
            throw policy.IsIngest ? rejections.Reject(context, MissingSetting.RouteOption, message) : new(StatusCodes.Status403Forbidden, message);
        }

        if (host.MustHonorTenant(context, context.Tenant()) && context.Request.NamedTenant() is { } named && named != context.Tenant().Name)
        {
            var unknown = new RequestException(StatusCodes.Status404NotFound, $"Unknown tenant {named}: an application serves only the default tenant.");
            throw rejections.RejectTenant(context, unknown.Message) ?? unknown;
        }
    }

    /// <inheritdoc/>
    public AccessRights RightsOf(HttpContext context) =>
        context.Features.Get<IngestOnlyFeature>() is null ? OptionsOf(context).Rights : AccessRights.Ingest;

    /// <inheritdoc/>
    public bool CanReadServerStatus(HttpContext context) => true;

    /// <inheritdoc/>
    public bool CanMonitor(HttpContext context, Tenant? tenant) => true;

    /// <inheritdoc/>
    public bool StillAllows(HttpContext context) => true;

    /// <inheritdoc/>
    public string? NameCaller(HttpContext context) => context.User.Identity is { IsAuthenticated: true } user ? $"User {user.Name}" : null;

    private static string? FindMissingOption(RoutePolicy policy, TsdbEndpointOptions options) =>
        options.Rights.HasFlag(policy.Permission) ? null
        : ReferenceEquals(policy, RoutePolicy.TenantDashboards) ? (options.AllowDashboardChanges ? null : nameof(options.AllowDashboardChanges))
        : policy.Permission == AccessRights.Write ? nameof(options.AllowWrites)
        : nameof(options.AllowAdmin);

    // A fallback policy is no decision about these routes: it usually admits every customer who has signed in.
    private static bool HasAuthorization(EndpointMetadataCollection metadata) =>
        metadata.Any(item => item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData or IAllowAnonymous);

    // In production even a request that looks local may be a visitor's: nginx with proxy_http_version 1.1 leaves no trace.
    private void CheckWithoutPolicy(HttpContext context)
    {
        if (!environment.IsDevelopment())
        {
            throw Rejection($"Outside the Development environment, these routes need an authorization policy. {Remedy}");
        }

        if (RoutePolicy.Of(context).Permission == AccessRights.None) // a health endpoint
        {
            return;
        }

        if (LocalRequests.RemotePeerOf(context) is { } peer)
        {
            throw Rejection($"Without an authorization policy only this machine is served, and the request is from {peer}. {Remedy}");
        }

        anonymous.CheckUnstated(context, Remedy);

        // Applications often allow any origin in development, and their CORS middleware would hand the response to the page.
        if (context.Request.Headers.Origin.Count > 0)
        {
            csrf.Check(context.Request, "use these routes");
        }

        RequestException Rejection(string message) => rejections.Reject(context, MissingSetting.Access, message);
    }
}
