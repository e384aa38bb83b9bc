using Tsdb.Embedded.Configuration;
using Tsdb.Model.Hashing;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Configuration;

/// <summary>The authentication and TLS <see cref="Settings"/>.</summary>
internal static class AccessSettings
{
    private const int MinSecretLength = 32; // any caller gets a proof of the secret, against which it could test guesses

    public static Setting<AccessRights?> Anonymous { get; } = new(
        nameof(Anonymous), "NAME", "none, read, write or auto", "auto",
        "Permissions without a token: `none`, `read`, `write` or `auto`. `write` includes `read`. `auto` allows everything to direct requests from this " +
        "machine, until a token exists or OIDC is configured. Any other value also allows non-loopback addresses.")
    {
        Default = null,
        Parse = (string text, out AccessRights? value) =>
        {
            value = text.Trim().ToLowerInvariant() switch
            {
                "none" => AccessRights.None,
                "read" => AccessRights.Read,
                "write" => AccessRights.Read | AccessRights.Write,
                _ => null,
            };
            return value is not null || text.Trim().Equals("auto", StringComparison.OrdinalIgnoreCase);
        },
    };

    public static Setting<AccessToken?> StaticTokens { get; } = new(
        nameof(StaticTokens), "TOKEN",
        $"NAME:PERMISSIONS:SHA256 with the secret's hash in hexadecimal, NAME:PERMISSIONS:secret=SECRET with at least {MinSecretLength} characters, or none",
        "none",
        "Access token that is configured instead of stored. It is valid on this node, for all tenants. At least one must have the permission `admin`.")
    {
        Default = null,
        IsRepeatable = true,
        IsSecret = true,
        Parse = (string text, out AccessToken? value) =>
        {
            value = text.Trim().Split(':', 3) is [[_, ..] name, var allow, var proof] && HashOf(proof) is { } hash
                && AccessRightsText.TryParse(allow, out AccessRights rights)
                ? new AccessToken(name, hash, rights, DateTimeOffset.UnixEpoch, Expires: null) { Tenants = TenantScope.Any }
                : null;
            return value is not null || text == "none";
        },
    };

    public static Setting<string?> JoinSecret { get; } = new(
        "Cluster:JoinSecret", "SECRET", $"at least {MinSecretLength} random characters, or none", "none",
        "Secret that replaces join tokens. A node with it can join through any member that has the same.")
    {
        Default = null,
        IsSecret = true,
        Parse = (string text, out string? value) =>
        {
            value = text == "none" ? null : text.Trim();
            return value is null or { Length: >= MinSecretLength };
        },
    };

    public static Setting<string> TlsCertificate { get; } = new(
        "Tls:Certificate", "PATH", "a PEM file, or none", "none",
        "PEM file with the certificate chain for `https://` addresses. Reloaded when it changes.")
    {
        Default = "",
        Parse = TryParsePath,
    };

    public static Setting<string> TlsKey { get; } = new(
        "Tls:Key", "PATH", "a PEM file, or none", "none", "PEM file with the private key. Omit it if the key is in the certificate file.")
    {
        Default = "",
        Parse = TryParsePath,
    };

    public static Setting<string> TlsClientAuthority { get; } = new(
        "Tls:ClientAuthority", "PATH", "a PEM file, or none", "none",
        "PEM file with the CAs of client certificates; enables mutual TLS. Applies to all `https://` addresses. Reloaded when it changes.")
    {
        Default = "",
        Parse = TryParsePath,
    };

    /// <summary>Reads the static tokens.</summary>
    /// <exception cref="SettingException">They are ambiguous, or none of them could create other tokens.</exception>
    public static AccessToken[] ReadStaticTokens(SettingReader reader)
    {
        AccessToken[] tokens = [.. reader.GetAll(StaticTokens).OfType<AccessToken>()];
        if (tokens.DistinctBy(token => token.Name).DistinctBy(token => token.Hash).Count() < tokens.Length)
        {
            throw new SettingException($"{StaticTokens.Option} has two tokens with the same name or hash.");
        }

        return tokens is [] || tokens.Any(token => token.IsPermanentAdmin) ? tokens : throw new SettingException(
            $"{StaticTokens.Option} needs a token with the permission admin, which can create other tokens.");
    }

    private static string? HashOf(string proof) => proof.Split('=', 2) switch
    {
        ["secret", { Length: >= MinSecretLength } secret] => Convert.ToHexStringLower(PortableSha256.OfText(secret)),
        [{ Length: 64 } hash] when hash.All(char.IsAsciiHexDigit) => hash.ToLowerInvariant(),
        _ => null,
    };

    private static bool TryParsePath(string text, out string value)
    {
        value = text.Trim().Equals("none", StringComparison.OrdinalIgnoreCase) ? "" : text;
        return true;
    }
}
