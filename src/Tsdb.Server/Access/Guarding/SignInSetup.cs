using System.Security.Claims;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Configures browser sign-in: the OpenID Connect code flow with PKCE, and a session cookie.</summary>
internal static partial class SignInSetup
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(12); // one working day; then the provider must authorize the user again

    public static void AddSignIn(this IServiceCollection services, ProviderOptions provider)
    {
        services.AddAuthentication()
            .AddCookie(BrowserSignIn.CookieScheme, Configure)
            .AddOpenIdConnect(BrowserSignIn.ProviderScheme, connect => Configure(connect, provider));
        services.AddDataProtection().SetApplicationName("TsdbServer").DisableAutomaticKeyGeneration();
        services.AddOptions<KeyManagementOptions>().Configure<RegistryStore>((keys, registry) => keys.XmlRepository = new SignInKeyRing(registry));

        // This service would load the key at startup, before it has been created or received from the cluster.
        services.Remove(services.Single(service =>
            service.ServiceType == typeof(IHostedService) && service.ImplementationType?.Assembly == typeof(KeyManagementOptions).Assembly));
    }

    private static void Configure(CookieAuthenticationOptions cookie)
    {
        cookie.Cookie.Name = "tsdb_sign_in";
        cookie.ExpireTimeSpan = Lifetime;
        cookie.SlidingExpiration = false;
    }

    private static void Configure(OpenIdConnectOptions connect, ProviderOptions provider)
    {
        connect.SignInScheme = BrowserSignIn.CookieScheme;
        connect.Authority = provider.Authority.AbsoluteUri;
        connect.RequireHttpsMetadata = provider.Authority.Scheme == Uri.UriSchemeHttps;
        (connect.ClientId, connect.ClientSecret) = (provider.ClientId, provider.ClientSecret);
        connect.MapInboundClaims = false;
        connect.Scope.Clear();
        foreach (string scope in provider.Scopes.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Prepend(OpenIdConnectScope.OpenId))
        {
            connect.Scope.Add(scope);
        }

        // A provider may omit all claims but the subject from the ID token and return them only from UserInfo (OpenID Connect Core, 5.4).
        connect.GetClaimsFromUserInfoEndpoint = true;
        connect.Events.OnUserInformationReceived = received =>
        {
            received.Principal!.AddIdentity(new ClaimsIdentity(
                from path in (string[])["preferred_username", provider.RightsClaim, provider.TenantsClaim]
                from value in ClaimPath.ValuesOf(received.User.RootElement, path)
                select new Claim(path, value)));
            return Task.CompletedTask;
        };

        // The callback is a GET redirect, not a form POST, so the flow's cookies do not need SameSite=None, which browsers allow only over HTTPS.
        (connect.ResponseType, connect.ResponseMode) = (OpenIdConnectResponseType.Code, OpenIdConnectResponseMode.Query);
        connect.CorrelationCookie.SameSite = connect.NonceCookie.SameSite = SameSiteMode.Lax;
        connect.CorrelationCookie.SecurePolicy = connect.NonceCookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        connect.Events.OnTicketReceived = received =>
        {
            TenantTable tenants = received.HttpContext.RequestServices.GetRequiredService<TenantTable>();
            IEnumerable<Claim> claims = KnownIdentity.EssentialClaims(received.Principal!, provider, name => tenants.Find(name) is not null);
            received.Principal = new ClaimsPrincipal(new ClaimsIdentity(claims, received.Scheme.Name));
            BrowserSignIn.ApplyForwardedProto(received.Request);
            return Task.CompletedTask;
        };
        connect.Events.OnRemoteFailure = failed =>
        {
            LogSignInFailed(failed.HttpContext.RequestServices.GetRequiredService<ILogger<BrowserSignIn>>(), failed.Failure?.Message);
            throw new RequestException(StatusCodes.Status403Forbidden, $"Sign-in failed: {failed.Failure?.Message} Open /login to try again.");
        };
    }

    [LoggerMessage(1, LogLevel.Warning, "An OIDC sign-in failed: {Reason}")]
    private static partial void LogSignInFailed(ILogger logger, string? reason);
}
