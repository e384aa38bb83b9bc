using System.Net;
using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The listener for line protocol over UDP.</summary>
/// <param name="Listen">The address.</param>
/// <param name="Database">The database of all datagrams.</param>
/// <param name="Precision">The parameter <c>precision</c> of <c>/write</c>; null for none.</param>
/// <param name="Token">The access token of all datagrams; null for anonymous writes.</param>
internal sealed record UdpOptions(IPEndPoint Listen, string Database, string? Precision, string? Token)
{
    /// <summary>Reads the settings; null if UDP is off.</summary>
    /// <param name="reader">The source of the settings.</param>
    /// <param name="allowsNonLoopback">Whether access control is configured, which non-loopback addresses require.</param>
    /// <exception cref="SettingException">The address is not a loopback address, and access control is not configured.</exception>
    public static UdpOptions? Read(SettingReader reader, bool allowsNonLoopback)
    {
        (string database, string? precision, string? token) =
            (reader.Get(UdpSettings.Database), reader.Get(UdpSettings.Precision), reader.Get(UdpSettings.Token));
        return reader.Get(UdpSettings.Listen) switch
        {
            null => null,
            { IsLoopback: false } open when !allowsNonLoopback => throw new SettingException(
                $"{UdpSettings.Listen.Key} is {open.Text}, which is not a loopback address, and no authentication is configured: any remote client could " +
                $"write. Create a token (tsdb token create) and pass it as {UdpSettings.Token.Option}, or allow all access with " +
                $"{Settings.AllowAnonymous.Option}."),
            var listen => new UdpOptions(new IPEndPoint(listen.Address ?? IPAddress.Loopback, listen.Port), database, precision, token),
        };
    }
}
