using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Tsdb.Model.Errors;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Redirects browsers to the identity provider and authenticates them by cookie afterwards. Safe for concurrent use.</summary>
internal sealed class BrowserSignIn(ServerOptions options, RegistryStore registry, RegistryChanges changes, TenantTable tenants)
{
    /// <summary>The ASP.NET authentication scheme of the cookie.</summary>
    public const string CookieScheme = "Cookie";

    /// <summary>The ASP.NET authentication scheme of the OpenID Connect flow.</summary>
    public const string ProviderScheme = "SignIn";

    private const int KeyBytes = 64;

    /// <summary>True if browser sign-in is configured.</summary>
    public bool IsEnabled => options.Provider?.ClientId is not null;

    /// <summary>Honors <c>X-Forwarded-Proto: https</c>, so that cookies are marked Secure and the redirect URI uses HTTPS.</summary>
    public static void ApplyForwardedProto(HttpRequest request)
    {
        if (request.Headers["X-Forwarded-Proto"] == Uri.UriSchemeHttps)
        {
            request.Scheme = Uri.UriSchemeHttps;
        }
    }

    /// <summary>Returns the user who signed in at this or another node of the cluster; null without a valid cookie.</summary>
    public async Task<KnownIdentity?> AuthenticateAsync(HttpContext context) =>
        registry.Current.SignInKey is not null && (await context.AuthenticateAsync(CookieScheme)).Ticket is { } ticket
            ? new KnownIdentity(ticket.Principal, CookieScheme, ticket.Properties.ExpiresUtc, options.Provider!, tenants.AreInUse)
            : null;

    /// <summary>Redirects a page request to the provider. Returns false for any other request, which the caller must reject.</summary>
    public async Task<bool> TryChallengeAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        bool wantsPage = HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().StartsWith("text/html", StringComparison.Ordinal);
        if (wantsPage)
        {
            await SendToProviderAsync(context, $"{request.Path}{request.QueryString}");
            return true;
        }

        if (request.Headers.ContainsKey("Sec-Fetch-Mode"))
        {
            // A page with an expired session must reload. A Basic challenge would make the browser prompt for a password instead.
            context.Response.OnStarting(() => Task.FromResult(context.Response.Headers.WWWAuthenticate = "Bearer"));
        }

        return false;
    }

    /// <summary>Redirects a browser to the provider, which then returns it to the given path on this server.</summary>
    /// <exception cref="UnavailableException">The provider is unreachable.</exception>
    public async Task SendToProviderAsync(HttpContext context, string pathAndQuery)
    {
        if (registry.Current.SignInKey is null)
        {
            string key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyBytes));
            await changes.ApplyAsync(current => current with { SignInKey = current.SignInKey ?? key }, context.RequestAborted);
        }

        try
        {
            ApplyForwardedProto(context.Request);
            await context.ChallengeAsync(ProviderScheme, new AuthenticationProperties { RedirectUri = ReturnLink.Save(context, pathAndQuery) });
        }
        catch (Exception error) when (error is InvalidOperationException or HttpRequestException)
        {
            throw new UnavailableException($"Sign-in is unavailable: {options.Provider!.Authority} is not responding.", TimeSpan.FromSeconds(5), error);
        }
    }
}
