using System.Security.Claims;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Configuration;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>An authenticated caller: an access token of this server, or a user from the identity provider or the web configuration.</summary>
internal sealed class KnownIdentity : ClaimsIdentity
{
    private const string TokenScheme = "Token";

    // The first claim present supplies the user name.
    private static readonly string[] Names = ["preferred_username", "email", "name", "sub"];

    private readonly ProviderOptions? _provider;

    /// <summary>The bearer of an access token.</summary>
    public KnownIdentity(AccessToken token)
        : base([new Claim(ClaimTypes.Name, token.Name)], TokenScheme) =>
        (Token, Rights, Scope, Expires) = (token, token.Rights, token.Scope, token.Expires);

    /// <summary>One of the <see cref="BasicUsers"/>.</summary>
    public KnownIdentity(string name, string passwordHash, AccessRights rights, TenantScope scope)
        : base([new Claim(ClaimTypes.Name, name)], "Basic") => (PasswordHash, Rights, Scope) = (passwordHash, rights, scope);

    /// <summary>A user, identified by the claims of a provider's token or of a sign-in.</summary>
    /// <exception cref="RequestException">The provider omitted the user's tenants from the token.</exception>
    public KnownIdentity(ClaimsPrincipal user, string scheme, DateTimeOffset? expires, ProviderOptions provider, bool tenantsExist)
        : base([new Claim(ClaimTypes.Name, NameOf(user))], scheme)
    {
        string[] granted = [.. ClaimPath.ValuesOf(user, provider.RightsClaim)];
        string[] tenants = [.. ClaimPath.ValuesOf(user, provider.TenantsClaim).Where(name => name.Length > 0).Distinct()];
        if (tenantsExist && tenants.Length == 0 && OverageClaims(user, provider).Any())
        {
            throw new RequestException(
                StatusCodes.Status403Forbidden,
                $"The tenants of {Name} are unknown: the provider omitted the claim {provider.TenantsClaim} from the token because it has too many values. " +
                $"Configure it to send only the groups assigned to this application, or choose another claim with {ProviderSettings.TenantsClaim.Option}.");
        }

        Rights = RightIfGranted(provider.ReadValue, AccessRights.Read) | RightIfGranted(provider.WriteValue, AccessRights.Write) | RightIfGranted(
            provider.AdminValue, AccessRights.Admin | AccessRights.Rules);
        if (provider.AllRolesRead && Rights != AccessRights.None)
        {
            Rights |= AccessRights.Read;
        }

        // A claim can go missing by accident, as when a user leaves their last team. Once tenants exist, that must not grant access to all of them.
        Scope = tenantsExist && tenants.Length == 0 ? TenantScope.Default : TenantScope.Of(tenants, Rights);
        (Expires, _provider) = (expires, provider);

        AccessRights RightIfGranted(string value, AccessRights right) => value == "*" || granted.Contains(value) ? right : AccessRights.None;
    }

    /// <summary>The token; null for a user.</summary>
    public AccessToken? Token { get; }

    /// <summary>The hash that the password matched; null unless it is one of the <see cref="BasicUsers"/>.</summary>
    public string? PasswordHash { get; }

    public AccessRights Rights { get; }

    public TenantScope Scope { get; }

    /// <summary>The expiry time; null if the identity does not expire.</summary>
    public DateTimeOffset? Expires { get; }

    /// <summary>Returns the claims that determine a user's identity, flattened. The full list of groups may not fit in a cookie.</summary>
    /// <param name="user">The claims of a sign-in.</param>
    /// <param name="provider">Names the relevant claims.</param>
    /// <param name="isTenant">Returns true for the name of an existing tenant.</param>
    public static IEnumerable<Claim> EssentialClaims(ClaimsPrincipal user, ProviderOptions provider, Func<string, bool> isTenant)
    {
        const int maxUnknownTenants = 8; // some are kept, since no tenant at all would mean the default tenant
        ILookup<bool, string> tenants = ClaimPath.ValuesOf(user, provider.TenantsClaim).Distinct()
            .ToLookup(name => name == TenantScope.Any || isTenant(name));
        return
        [
            new Claim(Names[0], NameOf(user)),
            .. ClaimPath.ValuesOf(user, provider.RightsClaim).Intersect([provider.ReadValue, provider.WriteValue, provider.AdminValue])
                .Select(value => new Claim(provider.RightsClaim, value)),
            .. tenants[true].Concat(tenants[false].Take(maxUnknownTenants)).Select(name => new Claim(provider.TenantsClaim, name)),
            .. OverageClaims(user, provider),
        ];
    }

    /// <summary>Explains why this caller may not use a route, and what it would need.</summary>
    /// <param name="needed">The route's permission.</param>
    public string ExplainDenial(AccessRights needed)
    {
        string reason = (Rights.HasFlag(needed), _provider) switch
        {
            (true, null) => $"server-wide routes require a token for all tenants (--tenant '{TenantScope.Any}')",
            (true, { } provider) => $"server-wide routes require the value {TenantScope.Any} in the claim {provider.TenantsClaim}",
            (false, null) => $"it requires the {AccessRightsText.Of(needed)} permission",
            (false, { } provider) => $"it requires the {AccessRightsText.Of(needed)} permission, granted by the value " +
                (needed == AccessRights.Read ? provider.ReadValue : needed == AccessRights.Write ? provider.WriteValue : provider.AdminValue) +
                $" in the claim {provider.RightsClaim} ({ProviderSettings.RightsClaim.Option})",
        };
        return $"Permission denied for {(Token is null ? "user" : "token")} {Name}: {reason}.";
    }

    private static string NameOf(ClaimsPrincipal user) => Names.Select(user.FindFirstValue).FirstOrDefault(name => name is not null) ?? "unknown";

    // The markers for a claim that must be fetched separately (OpenID Connect Core, 5.6.2). Entra ID sends one, or "hasgroups", above 200 groups.
    private static IEnumerable<Claim> OverageClaims(ClaimsPrincipal user, ProviderOptions provider) =>
        from path in (string[])[$"_claim_names.{provider.TenantsClaim}", $"has{provider.TenantsClaim}"]
        from value in ClaimPath.ValuesOf(user, path)
        select new Claim(path, value);
}
