using System.Net;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Transport;

/// <summary>Listeners in Kestrel's own configuration section. They open in addition to the setting Listen and get the same checks.</summary>
internal static class ConfiguredEndpoints
{
    public const string Section = "Kestrel";

    /// <summary>Rejects non-loopback listeners unless they are allowed, and HTTPS listeners if OpenSSL is missing.</summary>
    /// <exception cref="SettingException">A listener is rejected.</exception>
    public static void Check(IConfiguration configuration, ServerOptions options)
    {
        foreach (IConfigurationSection endpoint in configuration.GetSection(Section + ":Endpoints").GetChildren())
        {
            if (OpenSsl.WhyNot(endpoint["Url"] ?? "") is { } reason)
            {
                throw new SettingException($"{endpoint.Path}:Url: {reason}");
            }

            if (endpoint["Url"] is { Length: > 0 } url && !options.AllowsNonLoopback && !IsLoopback(url))
            {
                throw new SettingException(
                    $"{endpoint.Path}:Url is {url}, a non-loopback address, but no authentication is configured: any client could read and write. " +
                    $"Listen on a loopback address, create a token (tsdb token create), or allow anonymous access with {Settings.AllowAnonymous.Option}.");
            }
        }
    }

    private static bool IsLoopback(string url)
    {
        var address = BindingAddress.Parse(url);
        return address.IsUnixPipe || address.IsNamedPipe || address.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(address.Host, out IPAddress? ip) && IPAddress.IsLoopback(ip));
    }
}
