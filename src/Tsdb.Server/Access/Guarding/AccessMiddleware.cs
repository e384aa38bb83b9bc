using System.Security.Claims;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Configuration;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Authenticates a request and enforces the <see cref="RoutePolicy"/> of its route, before any of its body is read.</summary>
internal sealed class AccessMiddleware(
    RequestDelegate next, AccessPolicy access, Authenticator authenticator, FirstTokenGuard firstToken, BrowserSignIn browsers,
    AnonymousClients anonymousClients, AnonymousGuard anonymous)
{
    private static readonly string ProxyRemedy =
        $"Create a token on the server's machine (tsdb token create), or state what anonymous clients may do ({AccessSettings.Anonymous.Option} read or " +
        $"write, or {Settings.AllowAnonymous.Option}).";

    /// <summary>Serves a request, whose endpoint is known.</summary>
    public Task InvokeAsync(HttpContext context)
    {
        var policy = RoutePolicy.Of(context);

        // With an identity provider, a page request must be rejected, because that starts the sign-in.
        if (policy.Permission == AccessRights.None || (policy.HasSignInForm && !browsers.IsEnabled))
        {
            return next(context);
        }

        // A token can be created at any moment, and the request must be checked either as an anonymous one or for its credentials.
        bool isEnforced = access.IsEnforced;
        if (!isEnforced)
        {
            CheckOpenAccess(context);
        }

        if (!access.HasTokens && !policy.CreatesTokens)
        {
            anonymousClients.Record(context);
        }

        return isEnforced || policy.CreatesTokens ? AuthorizeAsync(context, policy) : next(context);
    }

    // Call it only for valid credentials.
    private static void MarkPageWithToken(HttpContext context)
    {
        if (context.Request.Headers.Origin.Count > 0 && RequestSecret.IsBearer(context.Request))
        {
            context.Features.Set(BearerTokenFeature.Instance);
        }
    }

    private void CheckOpenAccess(HttpContext context)
    {
        if (!access.IgnoreTokens)
        {
            anonymous.CheckUnstated(context, ProxyRemedy);
        }
        else if (access.HasValidToken(context.Request))
        {
            MarkPageWithToken(context);
        }
        else
        {
            anonymous.CheckStated(context);
        }
    }

    private async Task AuthorizeAsync(HttpContext context, RoutePolicy policy)
    {
        if (access.HasUsers && !browsers.IsEnabled)
        {
            context.Request.Headers.XRequestedWith = default; // the web UI's form takes only tokens, so the browser must ask for the password
        }

        KnownIdentity? caller = access.IsEnforced ? await authenticator.AuthenticateAsync(context) : null;
        if (caller is not null)
        {
            context.User = new ClaimsPrincipal(caller);
            MarkPageWithToken(context);
        }

        if (caller is null && policy.CreatesTokens && !access.HasTokens)
        {
            firstToken.Authorize(context);
        }
        else if (!access.Allows(context) && !(policy.AllowsLocal && (caller?.PasswordHash is not null || LocalRequests.WhyNotLocal(context) is null)))
        {
            await RejectAsync(context, caller, policy);
            return;
        }
        else if (caller is null)
        {
            anonymous.CheckStated(context);
        }

        await next(context);
    }

    private async Task RejectAsync(HttpContext context, KnownIdentity? caller, RoutePolicy policy)
    {
        if (caller is not null)
        {
            throw new RequestException(StatusCodes.Status403Forbidden, caller.ExplainDenial(policy.Permission));
        }

        if (!browsers.IsEnabled || !await browsers.TryChallengeAsync(context))
        {
            throw new RequestException(StatusCodes.Status401Unauthorized, access.HasUsers
                ? "Authentication required: send a user name and password, or an access token."
                : "Authentication required: send an access token (create one with tsdb token create).");
        }
    }
}
