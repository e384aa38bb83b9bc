namespace Tsdb.Server.Configuration;

/// <summary>The settings of an identity provider.</summary>
internal static class ProviderSettings
{
    public static Setting<Uri?> Authority { get; } = new(
        "Oidc:Authority", "URL", "the address of a provider, https or on this machine, or none", "none",
        "The identity provider (OpenID Connect) whose access tokens are taken as tokens, such as https://login.example.org/realms/ops.")
    {
        Default = null,
        Parse = (string text, out Uri? value) => text == "none"
            ? (value = null) is null
            : Uri.TryCreate(text, UriKind.Absolute, out value)
                && (value.Scheme == Uri.UriSchemeHttps || (value.Scheme == Uri.UriSchemeHttp && value.IsLoopback)),
    };

    public static Setting<string> Audience { get; } = SettingTypes.Text(
        "Oidc:Audience", "NAME", "a name", "tsdb", "Whom the provider's tokens must be made for (the claim aud).");

    public static Setting<string> RightsClaim { get; } = SettingTypes.Text(
        "Oidc:RightsClaim", "NAME", "a claim's name or dotted path", "roles",
        "The claim with a person's permissions, such as roles, groups, scope or realm_access.roles.");

    public static Setting<string> ReadValue { get; } = SettingTypes.Text(
        "Oidc:Read", "VALUE", "a value of the claim, or *", "*", "The value that allows reading; * for everybody with a token of the provider.");

    public static Setting<string> WriteValue { get; } = SettingTypes.Text(
        "Oidc:Write", "VALUE", "a value of the claim", "tsdb-write", "The value that allows writing.");

    public static Setting<string> AdminValue { get; } = SettingTypes.Text(
        "Oidc:Admin", "VALUE", "a value of the claim", "tsdb-admin", "The value that allows deletions, snapshots, the cluster and tokens.");

    public static Setting<string> TenantsClaim { get; } = SettingTypes.Text(
        "Oidc:TenantsClaim", "NAME", "a claim's name or dotted path", "tenants", "The claim with a person's tenants; the value * grants all.");

    public static Setting<string?> ClientId { get; } = new(
        "Oidc:ClientId", "ID", "a client's id, or none", "none",
        "Lets browsers sign in: the id of this server at the provider, which has to send them back to /signin-oidc here.")
    {
        Default = null,
        Parse = TextOrNone,
    };

    public static Setting<string?> ClientSecret { get; } = new(
        "Oidc:ClientSecret", "SECRET", "a client's secret, or none", "none", "The secret of that client; none for a public one.")
    {
        Default = null,
        IsSecret = true,
        Parse = TextOrNone,
    };

    public static Setting<string> Scopes { get; } = SettingTypes.Text(
        "Oidc:Scopes", "NAMES", "names, separated by commas", "profile,email", "The scopes that a sign-in asks for beside openid, such as groups.");

    /// <summary>All OIDC settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
        [Authority, Audience, RightsClaim, ReadValue, WriteValue, AdminValue, TenantsClaim, ClientId, ClientSecret, Scopes];

    private static bool TextOrNone(string text, out string? value)
    {
        value = text == "none" ? null : text;
        return text.Length > 0;
    }
}
