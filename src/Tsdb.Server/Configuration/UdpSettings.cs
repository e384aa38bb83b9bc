using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Server.Configuration;

/// <summary>The settings of line protocol over UDP.</summary>
internal static class UdpSettings
{
    public static Setting<ListenAddress?> Listen { get; } = new(
        "Write:UdpListen", "ADDRESS:PORT", "an IP address, localhost or *, and a port, such as 0.0.0.0:8089, or none", "none",
        "Address for line protocol over UDP. Datagrams are neither authenticated nor acknowledged. Non-loopback addresses have the same requirements as " +
        "for `Listen`.")
    {
        Default = null,
        Parse = (string text, out ListenAddress? value) =>
        {
            value = null;
            return text == "none" || (!text.Contains('/', StringComparison.Ordinal) && ListenAddress.TryParse(text, out value));
        },
    };

    public static Setting<string> Database { get; } = SettingTypes.Text("Write:UdpDatabase", "NAME", "a database name", "udp", "Database of UDP writes.");

    public static Setting<string?> Precision { get; } = new(
        "Write:UdpPrecision", "UNIT", $"auto, {LineProtocolPrecisions.V1Spellings}", "auto",
        "Timestamp unit of UDP writes. With `auto`, `Write:DetectPrecision` applies to each datagram.")
    {
        Default = null,
        Parse = (string text, out string? value) =>
        {
            value = text == "auto" ? null : text;
            return value is null || (value.Length > 0 && LineProtocolPrecisions.TryParseV1(value, out _));
        },
    };

    public static Setting<string?> Token { get; } = SettingTypes.Secret(
        "Write:UdpToken", "TOKEN", "an access token",
        "Access token for UDP writes, which also selects their tenant. Anyone who can reach the port writes with it. Without it, datagrams have the " +
        "permissions of anonymous requests.");

    public static IReadOnlyList<Setting> All { get; } = [Listen, Database, Precision, Token];
}
