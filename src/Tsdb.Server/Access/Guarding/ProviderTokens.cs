using System.Collections.Concurrent;
using System.Security.Claims;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using Tsdb.Model.Errors;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Validates the access tokens (JWT) of the identity provider. Safe for concurrent use.</summary>
internal sealed partial class ProviderTokens
{
    private const string Scheme = "Provider";
    private const string StartOfJson = "ey"; // the base64 of {" and so the start of every JWT
    private const int MaxQuotedLength = 200; // an unsigned token can contain arbitrary text

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly ProviderOptions _provider;
    private readonly TenantTable _tenants;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly JsonWebTokenHandler _handler = new();
    private readonly ConfigurationManager<OpenIdConnectConfiguration> _discovery;
    private readonly TokenValidationParameters _validation;
    private readonly ConcurrentDictionary<string, long> _logged = []; // when a failure of each check was last logged

    /// <summary>Creates a validator that fetches the provider's keys when the first token arrives.</summary>
    public ProviderTokens(ServerOptions options, TenantTable tenants, TimeProvider time, ILogger<ProviderTokens> log)
    {
        (_provider, _tenants, _time, _log) = (options.Provider!, tenants, time, log);
        _discovery = new(
            $"{_provider.Authority.AbsoluteUri.TrimEnd('/')}/.well-known/openid-configuration",
            new OpenIdConnectConfigurationRetriever(),
            new HttpDocumentRetriever { RequireHttps = _provider.Authority.Scheme == Uri.UriSchemeHttps });
        _validation = new TokenValidationParameters { ValidAudience = _provider.Audience, ConfigurationManager = _discovery };
    }

    /// <summary>Returns true if a secret may be a token of the provider.</summary>
    public static bool LooksLikeToken(string secret) => secret.StartsWith(StartOfJson, StringComparison.Ordinal);

    /// <summary>Returns the user that a token identifies, or the reason why it is rejected.</summary>
    /// <exception cref="UnavailableException">The provider's keys are not available. Senders retry after that, but drop their data after a 401.</exception>
    public async Task<(KnownIdentity? Person, string? Reason)> ValidateAsync(string secret, CancellationToken cancellationToken)
    {
        string issuer = await DiscoverIssuerAsync(cancellationToken);
        TokenValidationResult result = await _handler.ValidateTokenAsync(secret, _validation);
        if (result.IsValid)
        {
            var expires = new DateTimeOffset(result.SecurityToken.ValidTo, TimeSpan.Zero);
            return (new KnownIdentity(new ClaimsPrincipal(result.ClaimsIdentity), Scheme, expires, _provider, _tenants.AreInUse), null);
        }

        if (result.Exception is SecurityTokenSignatureKeyNotFoundException && new JsonWebToken(secret).Issuer == issuer)
        {
            string unknownKey = $"it is signed with a key that {_provider.Authority} has not published yet";
            LogFailure("signing key", unknownKey);
            throw new UnavailableException($"The token cannot be validated now: {unknownKey}. Try again.", RetryAfter);
        }

        (string check, string detail) = Explain(result.Exception, secret, issuer);
        LogFailure(check, detail);
        return (null, $"The identity provider's token failed the {check} check: {detail}.");
    }

    private async Task<string> DiscoverIssuerAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await _discovery.GetConfigurationAsync(cancellationToken)).Issuer;
        }
        catch (InvalidOperationException error)
        {
            LogFailure("discovery", $"{_discovery.MetadataAddress} cannot be read: {error.GetBaseException().Message}");
            throw new UnavailableException($"The token cannot be validated now: {_provider.Authority} does not return its keys. Try again.", RetryAfter, error);
        }
    }

    // The library's own messages hide the values, which are what an operator has to compare.
    private (string Check, string Detail) Explain(Exception failure, string secret, string issuer) => failure switch
    {
        SecurityTokenInvalidAudienceException => ("audience", $"its aud is {Quote(string.Join(", ", new JsonWebToken(secret).Audiences))}, " +
            $"but {ProviderSettings.Audience.Option} is {Quote(_provider.Audience)}"),
        SecurityTokenInvalidIssuerException or SecurityTokenSignatureKeyNotFoundException => ("issuer",
            $"its iss is {Quote(new JsonWebToken(secret).Issuer)}, but {ProviderSettings.Authority.Option} names the issuer {Quote(issuer)}"),
        SecurityTokenExpiredException expired => ("expiry", $"it expired at {expired.Expires:u}"),
        SecurityTokenNotYetValidException early => ("not-before", $"it is valid from {early.NotBefore:u}; compare the clocks"),
        SecurityTokenNoExpirationException or SecurityTokenInvalidLifetimeException => ("expiry", "it has no valid exp claim"),
        SecurityTokenInvalidSignatureException => ("signature", "no key of the provider signed it"),
        _ => ("format", "it is not a signed JWT"),
    };

    private static string Quote(string text) => $"\"{(text.Length > MaxQuotedLength ? text[..MaxQuotedLength] + "…" : text)}\"";

    private void LogFailure(string check, string detail)
    {
        if (!_logged.TryGetValue(check, out long last) || _time.GetElapsedTime(last) >= LogInterval)
        {
            _logged[check] = _time.GetTimestamp();
            LogRejected(_log, check, detail);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "An OIDC token failed the {Check} check: {Detail} (logged at most once a minute for each check)")]
    private static partial void LogRejected(ILogger logger, string check, string detail);
}
