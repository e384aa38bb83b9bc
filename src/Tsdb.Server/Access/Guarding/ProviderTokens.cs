using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Tsdb.Model.Errors;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Recognises people by the access tokens of the company's identity provider. Safe for concurrent use.</summary>
internal sealed class ProviderTokens(ServerOptions options)
{
    /// <summary>The name that ASP.NET knows the provider by.</summary>
    public const string Scheme = "Provider";

    private const string StartOfJson = "ey"; // {" in base64, with which every such token begins

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    /// <summary>Says whether a secret may be a token of the provider.</summary>
    public bool MayKnow(string secret) => options.Provider is not null && secret.StartsWith(StartOfJson, StringComparison.Ordinal);

    /// <summary>Recognises who makes a request that brings such a token.</summary>
    /// <exception cref="UnavailableException">
    /// The provider cannot be asked for its keys. That is no refusal: who is refused throws data away that could be sent again.
    /// </exception>
    public async Task<AuthenticateResult> AuthenticateAsync(HttpContext context)
    {
        ProviderOptions provider = options.Provider!;
        string issuer;
        try
        {
            var settings = context.RequestServices.GetRequiredService<IOptionsMonitor<JwtBearerOptions>>();
            issuer = (await settings.Get(Scheme).ConfigurationManager!.GetConfigurationAsync(context.RequestAborted)).Issuer;
        }
        catch (InvalidOperationException error)
        {
            throw new UnavailableException($"Who you are cannot be checked now: {provider.Authority} does not give its keys. Try again.", RetryAfter, error);
        }

        AuthenticateResult result = await context.AuthenticateAsync(Scheme);
        if (result.Failure is SecurityTokenSignatureKeyNotFoundException && new JsonWebToken(SentSecret.Find(context.Request)).Issuer == issuer)
        {
            throw new UnavailableException($"The token is signed with a key that {provider.Authority} has not given yet. Try again.", RetryAfter);
        }

        return result.Ticket is { } person
            ? new KnownIdentity(person, provider).ToResult()
            : AuthenticateResult.Fail($"The token is none that {provider.Authority} made for {provider.Audience}, or has expired.");
    }
}
