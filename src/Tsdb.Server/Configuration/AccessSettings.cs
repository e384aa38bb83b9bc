using Tsdb.Server.Access;

namespace Tsdb.Server.Configuration;

/// <summary>The authentication and TLS <see cref="Settings"/>.</summary>
internal static class AccessSettings
{
    /// <summary>The permissions of anonymous requests.</summary>
    public static Setting<AccessRights?> Anonymous { get; } = new(
        nameof(Anonymous), "NAME", "none, read, write (which includes reading), or auto: what AllowAnonymous says, until there are tokens", "auto",
        "What anybody may do without a token. Where it is given the server may listen to other machines.")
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

    /// <summary>The certificate for HTTPS listeners.</summary>
    public static Setting<string> TlsCertificate { get; } = new(
        "Tls:Certificate", "PATH", "a PEM file, or none", "none",
        "The certificate, and those between it and its authority, for --listen https://…; read again when it changes.")
    {
        Default = "",
        Parse = TakePath,
    };

    /// <summary>The certificate's private key.</summary>
    public static Setting<string> TlsKey { get; } = new(
        "Tls:Key", "PATH", "a PEM file, or none", "none", "The certificate's private key; none where it is in the same file.")
    {
        Default = "",
        Parse = TakePath,
    };

    /// <summary>The CA certificates for mutual TLS.</summary>
    public static Setting<string> TlsClientAuthority { get; } = new(
        "Tls:ClientAuthority", "PATH", "a PEM file, or none", "none",
        "Certificates of authorities: addresses that begin with https then serve only clients with a certificate by one of them. Read again when it changes.")
    {
        Default = "",
        Parse = TakePath,
    };

    private static bool TakePath(string text, out string value)
    {
        value = text.Trim().Equals("none", StringComparison.OrdinalIgnoreCase) ? "" : text;
        return true;
    }
}
