using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The settings of an identity provider.</summary>
internal static class ProviderSettings
{
    public static Setting<Uri?> Authority { get; } = new(
        "Oidc:Authority", "URL", "an https URL, an http URL on loopback, or none", "none",
        "URL of the OpenID Connect provider. Its access tokens are accepted in addition to the server's own. Example: " +
        "`https://login.example.org/realms/ops`.")
    {
        Default = null,
        Parse = (string text, out Uri? value) => text == "none"
            ? (value = null) is null
            : Uri.TryCreate(text, UriKind.Absolute, out value)
                && (value.Scheme == Uri.UriSchemeHttps || (value.Scheme == Uri.UriSchemeHttp && value.IsLoopback)),
    };

    public static Setting<string> Audience { get; } = SettingTypes.Text(
        "Oidc:Audience", "NAME", "a name", "tsdb", "Required audience (`aud`) of the provider's tokens.");

    public static Setting<string> RightsClaim { get; } = SettingTypes.Text(
        "Oidc:RightsClaim", "NAME", "a claim name or dotted path", "roles",
        "Claim that holds a user's permissions. Examples are `roles`, `groups`, `scope` and `realm_access.roles`.");

    public static Setting<string> ReadValue { get; } = SettingTypes.Text(
        "Oidc:Read", "VALUE", "a claim value, or *", "tsdb-read",
        "Claim value that grants `read`; `*` grants it to every valid token. Unless this is set, the values of `Oidc:Write` and `Oidc:Admin` grant it too.");

    public static Setting<string> WriteValue { get; } = SettingTypes.Text(
        "Oidc:Write", "VALUE", "a claim value", "tsdb-write", "Claim value that grants `write`.");

    public static Setting<string> AdminValue { get; } = SettingTypes.Text(
        "Oidc:Admin", "VALUE", "a claim value", "tsdb-admin",
        "Claim value that grants `admin`. This allows deletions, snapshots, and managing the cluster, tokens and tenants.");

    public static Setting<string> TenantsClaim { get; } = SettingTypes.Text(
        "Oidc:TenantsClaim", "NAME", "a claim name or dotted path", "tenants", "Claim that lists a user's tenants. The value `*` grants all tenants.");

    public static Setting<string?> ClientId { get; } = new(
        "Oidc:ClientId", "ID", "a client ID, or none", "none",
        "Client ID; enables browser sign-in. Register `/signin-oidc` on this server as the redirect URI.")
    {
        Default = null,
        Parse = TextOrNone,
    };

    public static Setting<string?> ClientSecret { get; } = new(
        "Oidc:ClientSecret", "SECRET", "a client secret, or none", "none", "Client secret. Omit it for a public client.")
    {
        Default = null,
        IsSecret = true,
        Parse = TextOrNone,
    };

    public static Setting<string> Scopes { get; } = SettingTypes.Text(
        "Oidc:Scopes", "NAMES", "comma-separated names", "profile,email", "Scopes requested at sign-in in addition to `openid`.");

    /// <summary>All OIDC settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
        [Authority, Audience, RightsClaim, ReadValue, WriteValue, AdminValue, TenantsClaim, ClientId, ClientSecret, Scopes];

    private static bool TextOrNone(string text, out string? value)
    {
        value = text == "none" ? null : text;
        return text.Length > 0;
    }
}
