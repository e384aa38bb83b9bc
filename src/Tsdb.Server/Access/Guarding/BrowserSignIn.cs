using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Tsdb.Model.Errors;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Sends browsers to the identity provider, and recognises them by a cookie when they are back. Safe for concurrent use.</summary>
internal sealed class BrowserSignIn(ServerOptions options, RegistryStore registry, RegistryChanges changes, TenantTable tenants)
{
    /// <summary>The name that ASP.NET knows the cookie by.</summary>
    public const string CookieScheme = "Cookie";

    /// <summary>The name that it knows the way to the provider by.</summary>
    public const string ProviderScheme = "SignIn";

    private const int KeyBytes = 64;

    /// <summary>True when the settings let browsers sign in.</summary>
    public bool IsOn => options.Provider?.ClientId is not null;

    /// <summary>Takes a proxy's word that the browser's connection is encrypted: its cookies and its way back then need one that is.</summary>
    public static void FollowProxy(HttpRequest request)
    {
        if (request.Headers["X-Forwarded-Proto"] == Uri.UriSchemeHttps)
        {
            request.Scheme = Uri.UriSchemeHttps;
        }
    }

    /// <summary>Recognises who has signed in, at this server or another of its cluster.</summary>
    public async Task<KnownIdentity?> AuthenticateAsync(HttpContext context) =>
        registry.Current.SignInKey is not null && (await context.AuthenticateAsync(CookieScheme)).Ticket is { } person
            ? new KnownIdentity(person.Principal, CookieScheme, person.Properties.ExpiresUtc, options.Provider!, tenants.AreInUse)
            : null;

    /// <summary>Sends a browser that asks for a page to the provider; false for any other request, which is to be refused.</summary>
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
            // A page whose sign-in has run out is to be loaded again; the browser would ask for a password instead.
            context.Response.OnStarting(() => Task.FromResult(context.Response.Headers.WWWAuthenticate = "Bearer"));
        }

        return false;
    }

    /// <summary>Sends a browser to the provider, and afterwards to a path of this server.</summary>
    /// <exception cref="UnavailableException">The provider does not answer.</exception>
    public async Task SendToProviderAsync(HttpContext context, string pathAndQuery)
    {
        if (registry.Current.SignInKey is null)
        {
            await PoolThread.Entered; // the key is synced to disk
            string key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyBytes));
            await changes.MakeAsync(present => present with { SignInKey = present.SignInKey ?? key }, context.RequestAborted);
        }

        try
        {
            FollowProxy(context.Request);
            await context.ChallengeAsync(ProviderScheme, new AuthenticationProperties { RedirectUri = ReturnLink.Save(context, pathAndQuery) });
        }
        catch (Exception error) when (error is InvalidOperationException or HttpRequestException)
        {
            throw new UnavailableException($"Nobody can sign in now: {options.Provider!.Authority} does not answer.", TimeSpan.FromSeconds(5), error);
        }
    }
}
