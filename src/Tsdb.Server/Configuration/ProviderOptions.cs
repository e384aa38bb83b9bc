namespace Tsdb.Server.Configuration;

/// <summary>The company's identity provider, whose tokens are taken beside the server's own.</summary>
/// <param name="Authority">Its address.</param>
/// <param name="Audience">Whom its tokens are made for.</param>
/// <param name="RightsClaim">What in a token tells the rights.</param>
/// <param name="ReadValue">The value there that allows reading; * for whoever has a token.</param>
/// <param name="WriteValue">The value that allows writing; empty for nobody.</param>
/// <param name="AdminValue">The value that allows the rest.</param>
internal sealed record ProviderOptions(Uri Authority, string Audience, string RightsClaim, string ReadValue, string WriteValue, string AdminValue)
{
    /// <summary>What in a token tells the tenants.</summary>
    public required string TenantsClaim { get; init; }

    /// <summary>What the provider knows this server as; null where no browser signs in.</summary>
    public string? ClientId { get; init; }

    /// <summary>What proves it; null for a public client.</summary>
    public string? ClientSecret { get; init; }

    /// <summary>What a sign-in asks for, separated by commas or spaces.</summary>
    public required string Scopes { get; init; }

    /// <summary>Reads the settings; null where there is no provider.</summary>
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
            ClientId = reader.Get(ProviderSettings.ClientId),
            ClientSecret = reader.Get(ProviderSettings.ClientSecret),
            Scopes = reader.Get(ProviderSettings.Scopes),
        }
        : null;
}
