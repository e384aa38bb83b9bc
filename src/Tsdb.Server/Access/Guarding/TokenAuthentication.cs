using Microsoft.AspNetCore.Authentication;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Recognises who makes a request by the token it brings, and refuses in the words and form of its protocol. Serves one request.</summary>
internal sealed class TokenAuthentication(Doors doors, ProviderTokens provider, BrowserSignIn browsers, WrongSecrets wrong, TimeProvider time)
    : IAuthenticationHandler
{
    /// <summary>The name that ASP.NET knows it by.</summary>
    public const string Scheme = "Token";

    private HttpContext _context = null!;
    private string _refusal = "This server wants to know who you are: send a token (tsdb token create).";

    /// <inheritdoc/>
    public Task InitializeAsync(AuthenticationScheme scheme, HttpContext context)
    {
        _context = context;
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task<AuthenticateResult> AuthenticateAsync()
    {
        if (SentSecret.Find(_context.Request) is not { } secret)
        {
            return browsers.IsOn ? await browsers.AuthenticateAsync(_context) : AuthenticateResult.NoResult();
        }

        AccessToken? token = doors.FindToken(secret);
        if (token is not null && !token.HasExpired(time))
        {
            return new KnownIdentity(token).ToResult();
        }

        if (token is null && provider.MayKnow(secret))
        {
            AuthenticateResult result = await provider.AuthenticateAsync(_context);
            _refusal = result.Failure?.Message ?? _refusal;
            if (!result.Succeeded)
            {
                await wrong.HoldUpAsync(_context.Connection.RemoteIpAddress, _context.RequestAborted);
            }

            return result;
        }

        if (token is null)
        {
            await wrong.HoldUpAsync(_context.Connection.RemoteIpAddress, _context.RequestAborted);
        }

        _refusal = token is null ? "The token is none of this server's, or was revoked." : $"The token {token.Name} has expired: {token.Expires:u}.";
        return AuthenticateResult.Fail(_refusal);
    }

    /// <inheritdoc/>
    public async Task ChallengeAsync(AuthenticationProperties? properties)
    {
        if (!browsers.IsOn || !await browsers.TryChallengeAsync(_context))
        {
            throw new RequestException(StatusCodes.Status401Unauthorized, _refusal);
        }
    }

    /// <inheritdoc/>
    public Task ForbidAsync(AuthenticationProperties? properties)
    {
        var known = (KnownIdentity)_context.User.Identity!;
        AccessRights needed = RoutePolicy.Of(_context).Permission;
        string reason = known.Rights.HasFlag(needed)
            ? $"it concerns the whole server, and needs one for all tenants (--tenant '{TenantReach.Any}')"
            : $"it needs {AccessRightsText.Of(needed)}";
        throw new RequestException(
            StatusCodes.Status403Forbidden, $"The {(known.Token is null ? "account" : "token")} {known.Name} does not allow this: {reason}.");
    }
}
