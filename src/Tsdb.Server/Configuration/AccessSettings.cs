using Tsdb.AspNetCore.Configuration;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Configuration;

/// <summary>The authentication and TLS <see cref="Settings"/>.</summary>
internal static class AccessSettings
{
    public static Setting<AccessRights?> Anonymous { get; } = new(
        nameof(Anonymous), "NAME", "none, read, write or auto", "auto",
        "Permissions without a token: `none`, `read`, `write` or `auto`. `write` includes `read`. `auto` allows everything until a token exists or OIDC is " +
        "configured, or always with `AllowAnonymous`. Any other value also allows non-loopback addresses.")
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

    private static bool TryParsePath(string text, out string value)
    {
        value = text.Trim().Equals("none", StringComparison.OrdinalIgnoreCase) ? "" : text;
        return true;
    }
}
