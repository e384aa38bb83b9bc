using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Access.Registering;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Identifies the caller by a token of this server or the identity provider, a password, or a sign-in cookie. Safe for concurrent use.</summary>
/// <param name="access">Looks up this server's tokens.</param>
/// <param name="browsers">Reads sign-in cookies.</param>
/// <param name="throttle">Slows down guessing.</param>
/// <param name="use">Records accepted tokens, and knows revoked ones.</param>
/// <param name="alarms">Reports rejected tokens.</param>
/// <param name="time">The clock.</param>
/// <param name="provider">Null without an identity provider, whose libraries are then never loaded.</param>
/// <param name="users">Null without a web configuration.</param>
internal sealed class Authenticator(
    AccessPolicy access, BrowserSignIn browsers, FailedAuthThrottle throttle, TokenUse use, TokenAlarms alarms, TimeProvider time,
    ProviderTokens? provider = null, BasicUsers? users = null)
{
    /// <summary>Returns the caller; null for a request without credentials.</summary>
    /// <exception cref="RequestException">The credentials are invalid.</exception>
    public async ValueTask<KnownIdentity?> AuthenticateAsync(HttpContext context)
    {
        if (access.SecretOf(context.Request) is not { } secret)
        {
            return browsers.IsEnabled ? await browsers.AuthenticateAsync(context) : null;
        }

        if (access.FindToken(secret) is { } token)
        {
            return Accept(context, token);
        }

        (KnownIdentity? user, string? reason) = provider is not null && ProviderTokens.LooksLikeToken(secret)
            ? await provider.ValidateAsync(secret, context.RequestAborted)
            : users is { Exist: true } ? (await users.AuthenticateAsync(context), "The user name, password or token is wrong.")
            : (null, "The token is unknown or has been revoked.");
        if (user is null)
        {
            if (use.FindRevoked(TokenSecret.HashOf(secret)) is { } revoked)
            {
                alarms.ReportRejection(context, revoked, "revoked");
            }

            await throttle.DelayAsync(context.Connection.RemoteIpAddress, context.RequestAborted);
            throw Rejection(reason!);
        }

        return user;
    }

    private KnownIdentity Accept(HttpContext context, AccessToken token)
    {
        if (token.HasExpired(time))
        {
            alarms.ReportRejection(context, token.Name, "expired");
            throw Rejection($"Token {token.Name} expired at {token.Expires:u}.");
        }

        use.Record(token);
        return new KnownIdentity(token);
    }

    private static RequestException Rejection(string message) => new(StatusCodes.Status401Unauthorized, message);
}
