namespace Tsdb.Server.Configuration;

/// <summary>The OpenID Connect identity provider, whose tokens are accepted in addition to the server's own.</summary>
/// <param name="Authority">The provider's URL.</param>
/// <param name="Audience">The required audience of its tokens.</param>
/// <param name="RightsClaim">The claim that contains the permissions.</param>
/// <param name="ReadValue">The claim value that grants read permission; * for any valid token.</param>
/// <param name="WriteValue">The claim value that grants write permission; empty to grant it to no user.</param>
/// <param name="AdminValue">The claim value that grants admin permission.</param>
internal sealed record ProviderOptions(Uri Authority, string Audience, string RightsClaim, string ReadValue, string WriteValue, string AdminValue)
{
    /// <summary>The claim that contains the tenants.</summary>
    public required string TenantsClaim { get; init; }

    /// <summary>True if the values for writing and administration also grant read permission.</summary>
    public bool AllRolesRead { get; init; }

    /// <summary>The OAuth client ID; null if browser sign-in is disabled.</summary>
    public string? ClientId { get; init; }

    /// <summary>The client secret; null for a public client.</summary>
    public string? ClientSecret { get; init; }

    /// <summary>The scopes requested at sign-in, separated by commas or spaces.</summary>
    public required string Scopes { get; init; }

    /// <summary>Reads the settings; null if no provider is configured.</summary>
    public static ProviderOptions? Read(SettingReader reader) => reader.Get(ProviderSettings.Authority) is { } authority
        ? new ProviderOptions(
            authority,
            reader.Get(ProviderSettings.Audience),
            reader.Get(ProviderSettings.RightsClaim),
            reader.Get(ProviderSettings.ReadValue),
            reader.Get(ProviderSettings.WriteValue),
            reader.Get(ProviderSettings.AdminValue))
        {
            TenantsClaim = reader.Get(ProviderSettings.TenantsClaim),
            AllRolesRead = !reader.IsSet(ProviderSettings.ReadValue), // an operator who names the readers means only them
            ClientId = reader.Get(ProviderSettings.ClientId),
            ClientSecret = reader.Get(ProviderSettings.ClientSecret),
            Scopes = reader.Get(ProviderSettings.Scopes),
        }
        : null;
}
