using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Who made a request: a token of this server, or a person whom the identity provider vouches for.</summary>
internal sealed class KnownIdentity : ClaimsIdentity
{
    // The first that is there names the person.
    private static readonly string[] Names = ["preferred_username", "email", "name", "sub"];

    /// <summary>Who brings a token.</summary>
    public KnownIdentity(AccessToken token)
        : base([new Claim(ClaimTypes.Name, token.Name)], TokenAuthentication.Scheme) =>
        (Token, Rights, Reach, Expires) = (token, token.Rights, token.Reach, token.Expires);

    /// <summary>A person, by the claims of an access token or a sign-in.</summary>
    public KnownIdentity(AuthenticationTicket person, ProviderOptions provider)
        : base([new Claim(ClaimTypes.Name, Names.Select(person.Principal.FindFirstValue).FirstOrDefault(name => name is not null) ?? "somebody")],
            person.AuthenticationScheme)
    {
        Rights = If(provider.ReadValue, AccessRights.Read) | If(provider.WriteValue, AccessRights.Write) | If(provider.AdminValue, AccessRights.Admin);
        Reach = TenantReach.Of([.. person.Principal.FindAll(provider.TenantsClaim).Select(claim => claim.Value).Distinct()], Rights);
        Expires = person.Properties.ExpiresUtc;

        AccessRights If(string value, AccessRights right) => value == "*" || person.Principal.HasClaim(provider.RightsClaim, value) ? right : AccessRights.None;
    }

    /// <summary>The token; null for a person.</summary>
    public AccessToken? Token { get; }

    /// <summary>What is allowed.</summary>
    public AccessRights Rights { get; }

    /// <summary>For which tenants.</summary>
    public TenantReach Reach { get; }

    /// <summary>Until when; null for ever.</summary>
    public DateTimeOffset? Expires { get; }

    /// <summary>Says whether a claim of a person is looked at.</summary>
    public static bool Needs(Claim claim, ProviderOptions provider) =>
        Names.Contains(claim.Type) || claim.Type.Equals(provider.TenantsClaim, StringComparison.OrdinalIgnoreCase)
        || (claim.Type.Equals(provider.RightsClaim, StringComparison.OrdinalIgnoreCase)
            && (claim.Value == provider.ReadValue || claim.Value == provider.WriteValue || claim.Value == provider.AdminValue));

    /// <summary>As ASP.NET wants to hear it.</summary>
    public AuthenticateResult ToResult() => AuthenticateResult.Success(new AuthenticationTicket(new ClaimsPrincipal(this), TokenAuthentication.Scheme));
}
